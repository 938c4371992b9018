using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>An entry that stops the state machine, with real files.</summary>
public sealed class SkipSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new()
    {
        OtherMachine = () => new AuditedMachine(new NodeId("n1"), new AgreementAudit()),
    };

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_node_that_stops_at_an_entry_runs_after_the_entry_is_skipped()
    {
        _node.Start();
        await _node.Set("x", "1");
        _ = _node.Group.Client.Execute(AuditedMachine.Deadly, DiskNode.MaxWait);
        var first = await _node.ReasonOfEnd();
        await _node.Stop();
        _node.Start();
        var again = await _node.ReasonOfEnd();
        await _node.Stop();
        var deadly = long.Parse(first.Split("raft recover --skip ")[1], CultureInfo.InvariantCulture);

        await _node.Skip(deadly);
        _node.Start();

        Assert.Equal(first, again);
        Assert.Equal("1", await _node.Get("x"));
        await _node.Set("y", "2");
        await _node.Snapshot();
        await _node.Stop();
        _node.Start();
        Assert.Equal("2", await _node.Get("y"));
        await _node.Stop();
        var late = await Assert.ThrowsAsync<InvalidDataException>(() => _node.Skip(deadly));
        Assert.Contains("it is in a snapshot", late.Message, StringComparison.Ordinal);
    }
}
