using Raft.Actors.Machines;

namespace Raft.Actors.Node;

/// <summary>The identity of a history, and its epoch unless the node's disk is empty.</summary>
internal sealed record KnownHistory(long Id, long? Epoch);

/// <summary>The feature levels of a release, and its <see cref="Protocol.PeerEnvelope.Classes"/>.</summary>
internal sealed record KnownRelease(Protocol.FeatureLevel Levels, IReadOnlyList<int>? Classes);

/// <summary>What a node shows to the other threads of its process. Reading it sends no message.</summary>
/// <param name="time">The time of the actor system.</param>
internal sealed class NodeLink(TimeProvider time)
{
    private volatile TaskCompletionSource<IStateMachine?> _created = Timing.SystemTime.NewSource<IStateMachine?>(time);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _stopped = Timing.SystemTime.NewSource<bool>(time);
    private volatile Protocol.ClusterConfiguration? _members;
    private volatile Protocol.Divergence? _divergence;
    private volatile Protocol.Blockers _blockers = Protocol.Serving.Starting.Blockers;
    private volatile bool _isDeleted;
    private volatile bool _isReleased;
    private volatile bool _hasEnded;
    private volatile KnownHistory? _history;
    private volatile INodeObserver? _observer;
    private volatile RecoveredLog? _recovered;
    private long _lastTerm, _lastIndex;

    /// <summary>The state machine of the node, or null if the node has stopped.</summary>
    public Task<IStateMachine?> Machine => _created.Task;

    /// <summary>The JSON options of a typed machine, once <see cref="Machine"/> has completed.</summary>
    public System.Text.Json.JsonSerializerOptions? Json { get; private set; }

    /// <summary>The release of that machine if it has to be declared, or null.</summary>
    public IDeclaredRelease? Declared { get; private set; }

    /// <summary>The work of this node and of the earlier nodes of its group.</summary>
    public BackgroundWork Work { get; init; } = new();

    /// <summary>The group's place if it is a shard, or null.</summary>
    public Driver.ShardPlace? Shard { get; init; }

    /// <summary>For a shard of a placed set: returns what its host knows. Otherwise null.</summary>
    public Func<Consensus.ShardLocation>? Location { get; init; }

    /// <summary>In a placed set: the feature levels and the classes of the state machine, once it is created.</summary>
    public KnownRelease? Levels { get; private set; }

    /// <summary>Whether placement stops the node, because its shard has moved. Another node then follows it.</summary>
    public bool IsReleased
    {
        get => _isReleased;
        set => _isReleased = value;
    }

    /// <summary>The members that the node has known last, or null before it has read its disk.</summary>
    public Protocol.ClusterConfiguration? Members
    {
        get => _members;
        set => _members = value;
    }

    /// <summary>The log that the node has read. A node that fails at its start shows nothing else.</summary>
    public RecoveredLog? Recovered
    {
        get => _recovered;
        set => _recovered = value;
    }

    /// <summary>The term of the last entry in the node's log.</summary>
    public long LastTerm
    {
        get => Volatile.Read(ref _lastTerm);
        set => Volatile.Write(ref _lastTerm, value);
    }

    /// <summary>The end of the node's log after its last turn. The status in <see cref="Health"/> is older.</summary>
    public long LastIndex
    {
        get => Volatile.Read(ref _lastIndex);
        set => Volatile.Write(ref _lastIndex, value);
    }

    /// <summary>The node's role.</summary>
    public RoleView Role { get; } = new();

    /// <summary>The history to which the node belongs, or null while it knows none.</summary>
    public KnownHistory? History
    {
        get => _history;
        set => _history = value;
    }

    /// <summary>Whether the node gets no more changes.</summary>
    public bool CannotServe => _hasEnded || Serving.IsStalled;

    /// <summary>The members according to the last serving one that this process has heard, or null.</summary>
    public Protocol.ClusterConfiguration? Heard { get; set; }

    /// <summary>Whether the replica has a tombstone.</summary>
    public bool IsDeleted => _isDeleted;

    /// <summary>Creates a state machine; null after the stop.</summary>
    public Func<IStateMachine>? Factory { private get; set; }

    /// <summary>Completes when the node has read its disk. It never completes if the node cannot.</summary>
    public Task Started => _started.Task;

    /// <summary>Completes after <see cref="RaftGroup.Stopped"/>. In virtual time it needs no thread pool.</summary>
    public Task Stopped => _stopped.Task;

    /// <summary>Whether the node has run, and does not now.</summary>
    public bool IsSuspended => _hasEnded;

    /// <summary>The facts for the node's list of problems.</summary>
    public NodeHealth Health { get; init; } = new(time);

    /// <summary>The members whose states differ, or null.</summary>
    public Protocol.Divergence? Divergence
    {
        get => _divergence;
        set => _divergence = value;
    }

    /// <summary>What the node may serve, as of its last turn.</summary>
    public Protocol.Serving Serving
    {
        get => new(_blockers);
        set => _blockers = value.Blockers;
    }

    /// <summary>Observes the turns of a node whose setup has no observer, or null.</summary>
    public INodeObserver? Observer
    {
        get => _observer;
        set => _observer = value;
    }

    /// <summary>The cluster's time as of the last turn, while a <see cref="RaftMachine"/> has timers.</summary>
    public long ClockMs { get; set; }

    /// <summary>The applied commands, for subscribers.</summary>
    public ChangeFeed Changes { get; } = new();

    /// <summary>The states of a <see cref="RaftMachine{TState}"/>, for readers.</summary>
    public StateFeed States { get; } = new(time);

    /// <summary>Lists the data of all groups in the node's process. It blocks.</summary>
    public Func<Protocol.HostData> ListData { get; init; } = () => new([], []);

    /// <summary>Called when the node has stopped, or null.</summary>
    public Action? Release { get; init; }

    public IStateMachine Create()
    {
        var machine = Factory!();
        if (Location is not null)
            Levels = new(
                new(machine.Level, Protocol.FeatureLevel.KnownLibrary),
                Driver.Succession.ClassesOf(machine.Abilities.Succession));
        Json = (machine as IObjectMachine)?.Bytes.Json;
        Show(machine);
        return machine;
    }

    public void HasStopped()
    {
        Factory = null;
        Show(null);
        Release?.Invoke();
        States.End();
        _stopped.TrySetResult(true);
    }

    public void WasDeleted(Protocol.ReplicaDeleted tombstone) => (_members, _isDeleted) = (tombstone.Members, true);

    public void HasStarted()
    {
        _hasEnded = false;
        _started.TrySetResult();
    }

    /// <summary>The node's actor has stopped or is suspended.</summary>
    public void HasEnded()
    {
        _hasEnded = true;
        Role.End();
    }

    /// <summary>Lets go of the former machine: this object outlives it, and its state can be large.</summary>
    private void Show(IStateMachine? machine)
    {
        Declared = machine?.Abilities.Rehearsal as IDeclaredRelease;
        if (_created.Task.IsCompleted)
            _created = Timing.SystemTime.NewSource<IStateMachine?>(time);
        _created.TrySetResult(machine);
    }
}

/// <summary>The members in a node's log and its last index, as its journal had them.</summary>
internal sealed record RecoveredLog(Protocol.ClusterConfiguration Members, long LastIndex, long History);
