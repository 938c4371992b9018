using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Store.Watches;

namespace Raft.Specs.InProcess.Host.Fixtures;

/// <summary>
/// The real store client and the real state machine, without a cluster between them: each command is committed at once.
/// The feature level starts at 0 and rises as in a new cluster, but without an entry of its own.
/// </summary>
internal sealed class LocalStore
{
    private const int Term = 7;

    private readonly KeyValueMachine _machine;
    private long _index;
    private TaskCompletionSource<Action>? _delayed;

    /// <param name="watches">Gets the changes, or null.</param>
    public LocalStore(WatchHub? watches = null)
    {
        _machine = watches?.NewMachine() ?? new KeyValueMachine();
        StoreOnDisk.Current?.Open(_machine);
        Client = new KeyValueStore(new RaftClient(new Gateway(this), new TaskCompletionSource<string>().Task));
    }

    public KeyValueStore Client { get; }

    /// <summary>Whether its items are in a file.</summary>
    public bool IsOnDisk { get; private set; }

    /// <summary>Replaces the outcome of each command, or of each read. A command is still applied.</summary>
    public ClientAnswer? Always { get; set; }

    /// <summary>Takes each command in place of the state machine.</summary>
    public Func<Task<CommandAnswer>>? Hold { get; set; }

    /// <summary>Runs once, just before the next command is applied.</summary>
    public Action? BeforeNextCommand { get; set; }

    /// <summary>The timeout of each command and read.</summary>
    public List<TimeSpan> Timeouts { get; } = [];

    public List<Freshness> Reads { get; } = [];

    public List<SessionPlace?> Places { get; } = [];

    /// <summary>The outcome of a command with a given result.</summary>
    public static CommandAnswer Committed(long index, KeyValueAnswer result) =>
        new CommandAnswer.Committed(index, Term, KeyValueCodec.Encode(result));

    /// <summary>Drops the history, as a leader that needs its memory.</summary>
    public void ShortenHistory()
    {
        lock (_machine)
            Apply(new ClientCommand(((IStateMachine)_machine).Abilities.ShortenHistory(0)));
    }

    /// <summary>Leaves the outcome of the next command unknown. Returns the action that applies it after all.</summary>
    public Task<Action> DelayNextCommand() => (_delayed = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    private async Task<ClientAnswer> Serve(IClientRequest request, TimeSpan timeout)
    {
        if (request is ClientCommand && _delayed?.TrySetResult(() => _ = Serve(request, timeout)) == true)
            return new CommandAnswer.Unknown("no response arrived in time");
        if (request is ClientCommand && Hold is { } hold)
            return await hold();
        lock (_machine)
        {
            if (request is not OpenSession)
                Timeouts.Add(timeout);
            ClientAnswer outcome = request switch
            {
                ClientCommand command => Apply(command),
                ClientRead read => Query(read),
                OpenSession => new CommandAnswer.Committed(++_index, Term, default),
                _ => throw new NotSupportedException($"a store client sends no {request.GetType().Name}"),
            };
            return Always is { } given && (given is ReadAnswer) == (outcome is ReadAnswer) ? given : outcome;
        }
    }

    /// <summary>Installs a snapshot, and returns the state machine.</summary>
    public KeyValueMachine Restore(Stream image, long index)
    {
        lock (_machine)
            _machine.Restore(image, _index = index);
        return _machine;
    }

    private CommandAnswer Apply(ClientCommand command)
    {
        (var before, BeforeNextCommand) = (BeforeNextCommand, null);
        before?.Invoke();
        Places.Add(command.Session == 0 ? null : new SessionPlace(command.Session, command.Sequence));
        if (_machine.LevelOf(command.Command) == Actors.Consensus.FeatureLevels.Unreadable)
            return new CommandAnswer.Refused("the leader cannot read this command");
        var result = _machine.Apply(new(++_index, Term) { Level = StoreLimits.KnownLevel }, command.Command);
        if (_machine.CaptureChanges(_index) is { } changes)
        {
            changes.Commit();
            IsOnDisk = true;
        }

        return new CommandAnswer.Committed(_index, Term, result);
    }

    private ReadAnswer.Value Query(ClientRead read)
    {
        Reads.Add(new Freshness(
            read.Consistency, read.MaxStalenessMs > 0 ? TimeSpan.FromMilliseconds(read.MaxStalenessMs) : null));
        return new ReadAnswer.Value(read.Query.IsEmpty ? default : _machine.Query(read.Query), _index);
    }

    private sealed class Gateway(LocalStore store) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "store";

        public override IActorRefProvider Provider => throw new NotSupportedException("there is no actor system");

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is ClientGateway.Submit submit)
                store.Serve(submit.Request, submit.Timeout).ContinueWith(
                    submit.Waiting.TrySetFromTask, TaskContinuationOptions.ExecuteSynchronously);
        }
    }
}
