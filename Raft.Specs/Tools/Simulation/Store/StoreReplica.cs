using Raft.Actors.Machines;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Host.Users;
using Raft.Testing.Simulation;

namespace Raft.Specs.Tools.Simulation.Store;

/// <summary>The state machine of the program in one life of a node, with its watches.</summary>
internal sealed class StoreReplica(
    SimulatedNode node, RegisterMachine registers, KeyValueMachine keys, WatchEngine watches, NodeFiles files,
    SimulatedStore store)
    : ReplicaOnFiles(node, registers, new HostMachine(keys, new UserView(TimeProvider.System)), files)
{
    private long _index;

    /// <summary>Checks the state and the watches at the end of a run.</summary>
    public void CheckLast()
    {
        Check("the last state");
        store.Watchers.Finish(watches, keys.Revision);
    }

    public override void Dispose()
    {
        if (IsOpen)
            store.Watchers.Disconnect(watches);
        base.Dispose();
    }

    protected override void Applied(CommandContext context, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        _index = context.Index;
        store.Applied(Node.Id, context, command, result);
        store.Watchers.Step(watches);
    }

    protected override void Restored(long index)
    {
        _index = index;
        store.Watchers.Step(watches);
    }

    protected override Action<string, byte[]> ExpectImage()
    {
        var index = _index;
        return (what, image) =>
        {
            store.CheckImage(Node.Id, what, index, image);
            store.Coverage.Count(what);
        };
    }

    protected override void CheckQueries()
    {
        foreach (var query in SimulatedStore.Queries)
            store.Answered(_index, query, Machine.Query(query));
    }
}
