using Raft.Specs.InProcess.Host.Etcd;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>The specs of both APIs once more, with a store that has all its items on the disk.</summary>
public sealed class OnDiskSpecs : IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();

    [Fact]
    public async Task The_store_of_these_specs_is_on_the_disk()
    {
        await using var node = await FakeNode.Start();

        await node.Set("ana", "4");

        Assert.True(node.Store.IsOnDisk);
    }
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class KeyValueApiOnDiskSpecs : KeyValueApiSpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class TransactionApiOnDiskSpecs : TransactionApiSpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class WatchApiOnDiskSpecs : WatchApiSpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class KeyOnDiskSpecs : KeySpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LeaseOnDiskSpecs : LeaseSpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class WatchOnDiskSpecs : WatchSpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class JsonGatewayOnDiskSpecs : JsonGatewaySpecs, IDisposable
{
    private readonly StoreOnDisk _disk = new();

    public void Dispose() => _disk.Dispose();
}
