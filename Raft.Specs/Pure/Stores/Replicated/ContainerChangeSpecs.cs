using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using static Raft.Actors.Replicated.ContainerChange;
using static Raft.Actors.Replicated.ContainerCommand;
using static Raft.Specs.Pure.Stores.Replicated.ContainerBytes;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>What a watcher of a container gets.</summary>
public sealed class ContainerChangeSpecs : IAsyncDisposable
{
    private static readonly ReadOnlyMemory<byte> A = "1"u8.ToArray();
    private static readonly ReadOnlyMemory<byte> B = "2"u8.ToArray();

    private readonly ContainerChanges _changes = new(capacity: 4);
    private readonly IAsyncEnumerator<ContainerChange> _watch;
    private ContainerMachine _machine;
    private long _index;

    public ContainerChangeSpecs()
    {
        _machine = new ContainerMachine { Changes = _changes };
        _watch = _changes.Watch("c").GetAsyncEnumerator();
        Assert.Equal(new Missed(0), Next());
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    [Fact]
    public void A_watcher_gets_each_change_of_its_container_in_order()
    {
        Apply(new SetKeys("c", [A, B, B, A]));
        Apply(new SetKeys("other", [A, B]));
        Apply(new AddKey("c", A, A));
        Apply(new RemoveKey("c", A));
        Apply(new Clear("c"));

        Assert.Equal(new Written("c", 1, "1", "2"), Next());
        Assert.Equal(new Written("c", 1, "2", "1"), Next());
        Assert.Equal(new Removed("c", 4, "1"), Next());
        Assert.Equal(new Removed("c", 5, null), Next());

        Apply(new SetValue("c", A));
        Apply(new AddToValue("c", 1));
        Apply(new DeleteValue("c"));
        Apply(new Append("c", [A]));

        Assert.Equal(new Written("c", 6, null, "1"), Next());
        Assert.Equal(new Written("c", 7, null, "2"), Next());
        Assert.Equal(new Removed("c", 8, null), Next());
        Assert.Equal(new ListChanged("c", 9), Next());
    }

    [Fact]
    public void A_slow_watcher_learns_up_to_where_it_missed_changes()
    {
        for (var i = 0; i < 6; i++)
            Apply(new SetValue("c", A));

        Assert.Equal(new Missed(5), Next());
        Assert.Equal(new Written("c", 6, null, "1"), Next());
    }

    [Fact]
    public void A_snapshot_is_a_gap_and_commands_that_are_applied_again_are_no_changes()
    {
        Apply(new SetValue("c", A));
        Assert.Equal(new Written("c", 1, null, "1"), Next());
        using var image = new MemoryStream();
        _machine.Capture().WriteTo(image);

        (_machine, _index) = (new ContainerMachine { Changes = _changes }, 0);
        Apply(new SetValue("c", A));
        Apply(new SetValue("c", B));
        Assert.Equal(new Written("c", 2, null, "2"), Next());
        image.Position = 0;
        _machine.Restore(image, 7);

        Assert.Equal(new Missed(7), Next());
    }

    [Fact]
    public void An_expired_entry_is_removed_for_a_watcher_too()
    {
        Apply(new SetKeys("c", [A, A], 1000));
        Next();
        Apply(new Tick("other"), 1000);
        Assert.Equal(new Removed("c", 2, "1"), Next());

        Apply(new SetKeys("c", [.. Enumerable.Range(0, 100).SelectMany(i => new[] { Bytes($"{i}"), A })], 1000), 1000);
        Assert.Equal(new Missed(3), Next());
        while (_machine.Count > 0)
            Apply(new Clear("c"), 2000);
        Assert.Equal(new Missed(4), Next());
    }

    private ContainerChange Next()
    {
        var next = _watch.MoveNextAsync();
        Assert.True(next.IsCompleted, "there is no change");
        return _watch.Current;
    }

    private void Apply(ContainerCommand command, long clockMs = 0) =>
        _machine.Apply(new CommandContext(++_index, 1, clockMs), command.ToBytes());
}
