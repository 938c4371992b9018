using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.Fixtures;

/// <summary>
/// The tables of three nodes on one log, without the consensus that the other simulations run. A leader drafts results
/// on top of uncommitted ones, an election can lose those, and a node that restarts replays the log from its snapshot.
/// Each entry keeps the model after it.
/// </summary>
/// <param name="empty">The model before the first entry.</param>
/// <param name="random">Chooses leaders, and the entries that they lose.</param>
internal class SimulatedEngines<TMachine, TModel>(TModel empty, Random random) : ILeaderInputs
    where TMachine : RaftTableMachine
{
    private readonly List<(CommandContext Context, ReadOnlyMemory<byte> Payload, TModel After)> _log = [];
    private int _committed;
    private long _term;

    public Node[] Nodes { get; } = [new(), new(), new()];

    public Node Leader { get => field ?? Nodes[0]; private set; }

    public long ClockMs { get; set; }

    public int MaxCommandBytes { get; set; } = 1 << 20;

    /// <summary>The model after the last entry, whether that is committed or not.</summary>
    public TModel Latest => ModelAt(_log.Count);

    bool ILeaderInputs.Records => true;

    bool ILeaderInputs.HasSafeDefaults => true;

    long ILeaderInputs.SpareBytes => long.MaxValue;

    public TModel ModelAt(int entries) => entries == 0 ? empty : _log[entries - 1].After;

    /// <summary>The node restarts with a build, which the function creates again after a restore.</summary>
    public void Start(Node node, Func<TMachine> create)
    {
        var engine = (node.Machine = (node.Create = create)()).Engine;
        (engine.RowsOfAChore, engine.HasSafeDefaults, engine.Node) = (2, true, new NodeId("node"));
        if (node.Snapshot.Image is { } image)
            engine.Restore(new MemoryStream(image));
        node.Applied = node.Snapshot.Entries;
        if (node == Leader)
            Elect(Nodes[random.Next(Nodes.Length)] is { Machine: not null } other ? other : node);
    }

    public void Elect(Node node)
    {
        var kept = random.Next(_committed, _log.Count + 1);
        _log.RemoveRange(kept, _log.Count - kept);
        (Leader, _term) = (node, _term + 1);
        node.Engine.Begin();
        foreach (var (context, payload, _) in _log.Skip(node.Applied))
            node.Engine.Rehearse(context, payload, isInLog: true, this);
    }

    /// <summary>Appends the result of a proposal, with the model that follows from it.</summary>
    public void Propose(ReadOnlyMemory<byte> proposal, Func<Rehearsed, TableResult, TModel> after)
    {
        var context = new CommandContext(_log.Count + 1, _term, ClockMs);
        var rehearsed = Leader.Engine.Rehearse(context, proposal, isInLog: false, this);
        _log.Add((context, rehearsed.Payload, after(rehearsed, TableResult.Read(rehearsed.Payload, _log.Count))));
    }

    public void Commit() => _committed = _log.Count;

    public void CatchUp(Node node)
    {
        for (; node.Applied < _committed; node.Applied++)
        {
            try
            {
                node.Engine.Apply(_log[node.Applied].Context, _log[node.Applied].Payload);
            }
            catch (CommandFailedException)
            {
                // Its caller has got that from the rehearsal.
            }
        }
    }

    public static (byte[]? Image, int Entries) Snapshot(Node node)
    {
        using var bytes = new MemoryStream();
        using var view = (IMachineView)node.Engine.Disk.Capture();
        view.WriteTo(bytes);
        return node.Snapshot = (bytes.ToArray(), node.Applied);
    }

    /// <summary>All nodes go back to a backup.</summary>
    public void Restore((byte[]? Image, int Entries) backup)
    {
        _log.RemoveRange(_committed = backup.Entries, _log.Count - backup.Entries);
        Array.ForEach(Nodes, node => (node.Snapshot, node.Applied) = (backup, backup.Entries));
        Array.ForEach(Nodes, node => Start(node, node.Create));
        Elect(Leader);
    }

    bool ILeaderInputs.MayUse(int level) => true;

    long? ILeaderInputs.UtcMs() => 1;

    byte[] ILeaderInputs.NewSeed() => new byte[ILeaderInputs.SeedBytes];

    internal sealed class Node
    {
        public TMachine Machine { get; set; } = null!;

        public TableEngine Engine => Machine.Engine;

        public Func<TMachine> Create { get; set; } = null!;

        /// <summary>The number of entries that it has applied.</summary>
        public int Applied { get; set; }

        public (byte[]? Image, int Entries) Snapshot { get; set; }
    }
}
