using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Stores.KeyValue;
using Raft.Testing.Simulation;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>What else a node does while it saves and restores a leader's snapshot.</summary>
public sealed class LeadersSnapshotSpecs : INodeEffects, ICaller
{
    private readonly Machine _machine = new();
    private readonly Queue<Action> _work = new();
    private readonly List<RaftEvent> _journal = [];
    private readonly NodeDriver _node;
    private (LedgerSnapshot Record, long Position)? _snapshot;
    private int _failingSaves;
    private bool _isWriting;

    public LeadersSnapshotSpecs() => _node = new NodeDriver(
        new NodeSettings { Node = Me, ClusterId = "c", InitialConfiguration = Voters(3) }, this, _machine,
        new MemoryImages(), new Random(1));

    public DateTimeOffset UtcNow => default;

    public TimeSpan Now { get; private set; } = Start;

    [Fact]
    public void It_can_recover_if_the_second_try_to_save_it_was_due_during_a_write()
    {
        _failingSaves = 1;
        ReceiveSnapshot();
        Assert.Null(_snapshot);

        Now += TimeSpan.FromSeconds(10);
        _node.Receive(new Received(Third, Append(2, 0, 0)));    // the journal begins to write the new term
        _node.Wake();
        Settle();

        var recovered = new Ledger();
        recovered.Apply(_snapshot!.Value.Record);
        foreach (var happened in _journal.Skip((int)_snapshot.Value.Position))
            recovered.Apply(happened);
        Assert.Equal(2, recovered.Term);
    }

    /// <summary>Another thread restores the state machine, and only one thread at a time may call it.</summary>
    [Fact]
    public void It_does_not_call_the_state_machine_during_the_restore()
    {
        _machine.DuringRestore = () =>
        {
            _node.Receive(new ClientCall(1, GetStatus.Instance, 0), this);
            _node.Receive(new ClientCall(2, new ClientCommand(new byte[1]), 0), this);
        };

        ReceiveSnapshot();

        Assert.Empty(_machine.CallsDuringRestore);
    }

    private void ReceiveSnapshot()
    {
        _node.Start(1);
        Settle();
        var leader = new Applier(new Machine());
        leader.Apply(Entry(1, 1));
        var image = DurableStore.BytesOf(leader.Capture());
        var header = new SnapshotHeader(1, 1, 0, Voters(3), image.Length, Crc32C.Of(image));
        _node.Receive(new Received(Other, new InstallSnapshot(1, header, 0, image, header.Checksum, 1)));
        Settle();
    }

    private void Settle()
    {
        for (var step = 0; step < 100; step++)
        {
            if (_work.TryDequeue(out var next))
                next();
            else if (_isWriting)
            {
                _isWriting = false;
                _node.Written();
            }
            else
                _node.Wake();
        }
    }

    void INodeEffects.Write(IReadOnlyList<RaftEvent> events)
    {
        _journal.AddRange(events);
        _isWriting = true;
    }

    void INodeEffects.SaveSnapshot(LedgerSnapshot snapshot, long position, Action<Exception?> done)
    {
        var fails = _failingSaves > 0;
        (_failingSaves, _snapshot) = fails ? (_failingSaves - 1, _snapshot) : (0, (snapshot, position));
        _work.Enqueue(() => done(fails ? new IOException("the disk is full") : null));
    }

    void INodeEffects.Background(Action work, Action<Exception?> done) => _work.Enqueue(() =>
    {
        work();
        done(null);
    });

    void INodeEffects.DeleteEvents(long upTo, Action done) => _work.Enqueue(done);

    void INodeEffects.Restart() => Assert.Fail("the node restarts");

    void INodeEffects.Stop(string reason, Exception? cause) => Assert.Fail(reason);

    void INodeEffects.Send(NodeId to, PeerMessage message)
    {
    }

    void INodeEffects.Forward(NodeId leader, ClientCall call, ICaller caller)
    {
    }

    void INodeEffects.DeleteSnapshots(long upTo)
    {
    }

    void INodeEffects.WakeAt(TimeSpan at)
    {
    }

    void INodeEffects.UpdateMembers(ClusterConfiguration configuration)
    {
    }

    void ICaller.Answer(ClientAnswer answer)
    {
    }

    private sealed class Machine : IStateMachine, IMachineImage
    {
        private bool _isRestoring;

        public Action? DuringRestore { get; set; }

        public List<string> CallsDuringRestore { get; } = [];

        public long StateBytes => Called(nameof(StateBytes));

        public int LevelOf(ReadOnlyMemory<byte> command) => Called(nameof(LevelOf));

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IMachineImage Capture() => this;

        public void WriteTo(Stream target) => target.WriteByte(1);

        public void Restore(Stream image)
        {
            _isRestoring = true;
            DuringRestore?.Invoke();
            _isRestoring = false;
        }

        private int Called(string member)
        {
            if (_isRestoring)
                CallsDuringRestore.Add(member);
            return 0;
        }
    }
}
