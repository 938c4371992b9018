using Akka.Actor;
using Akka.Event;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>
/// The leader of a group, as this process's node knows it now. Reading it sends no message. The node itself may be out
/// of date: if something must happen under one leader only, use a command or the token of a lock.
/// </summary>
public sealed class Leadership
{
    /// <summary>The advice for work that would cover only the shards that a placed host has for now.</summary>
    internal const string FollowTheLeader = "In a placed set, do that work on each shard's leader, with "
        + "AddRaftLeaderService or RunWhileLeader";

    private readonly IActorRef _watch = ActorRefs.Nobody;
    private readonly CancellationToken _ended;      // cancelled when the node has stopped
    private readonly TimeProvider _time;
    private readonly ILoggingAdapter _log;
    private readonly RoleView _role;
    private volatile LeadershipChanged _now;        // the last one that the watch has received

    internal Leadership(ActorSystem system, string group, NodeId node, IActorRef guardian, RoleView role)
    {
        (Node, _time, _log, _role) = (node, SystemTime.Of(system), new PlainLog(system.Log), role);
        _now = new LeadershipChanged(group, node, NodeRole.Follower, 0, null);
        var ended = new CancellationTokenSource();
        _ended = ended.Token;
        try
        {
            _watch = system.ActorOf(Props.Create(() => new Watch(this, guardian, ended)));
        }
        catch (InvalidOperationException)
        {
            ended.Cancel();                         // the actor system has stopped
        }
    }

    /// <summary>This process's node.</summary>
    public NodeId Node { get; }

    /// <summary>The leader that this node follows, or null.</summary>
    public NodeId? Leader => _role.Now?.Leader;

    /// <summary>The node's current term.</summary>
    public long Term => _role.Now?.Term ?? 0;

    /// <summary>Whether this node is the leader.</summary>
    public bool IsLeader => _role.IsLeader;

    /// <summary>The name of the group.</summary>
    internal string Group => _now.Group;

    /// <summary>
    /// In a placed set: waits for the node that follows this one after its shard has moved, and returns its leadership.
    /// After any other stop that is null.
    /// </summary>
    internal Func<CancellationToken, Task<Leadership?>>? Next { get; init; }

    private bool LeadsWork => IsLeader && !_role.IsOnHold;

    /// <summary>Sends the node's role to one actor as soon as it is known, and each change of it.</summary>
    internal void Follow(IActorRef actor) => _watch.Tell(new Follower(actor), ActorRefs.NoSender);

    /// <summary>
    /// Calls a hook each time this node becomes the leader, and at once if it is the leader now. The hooks run one
    /// after the other on a thread of the actor system, so a slow hook delays the others. The exception of a hook is
    /// logged. While the group is on hold, its leader counts as a follower here and in <see cref="OnFollower"/>.
    /// </summary>
    /// <param name="hook">Gets the term.</param>
    /// <returns>Dispose of it to end the calls.</returns>
    public IDisposable OnLeader(Action<long> hook) => Register(new Hook(this, hook, IsLeaders: true));

    /// <summary>
    /// Calls a hook each time this node loses its leadership, and at once if it is not the leader now. A stopped node
    /// is not the leader.
    /// </summary>
    /// <param name="hook">Gets the term.</param>
    /// <returns>Dispose of it to end the calls.</returns>
    public IDisposable OnFollower(Action<long> hook) => Register(new Hook(this, hook, IsLeaders: false));

    /// <summary>
    /// Calls a hook each time the leader changes, also when this node has no leader. The time without a leader is often
    /// too short to see it in <see cref="Leader"/>. The first call is at the next change.
    /// </summary>
    /// <param name="hook">Gets the leader, or null.</param>
    /// <returns>Dispose of it to end the calls.</returns>
    public IDisposable OnChange(Action<NodeId?> hook)
    {
        RefuseIfPlaced();
        var change = new ChangeHook(this, hook);
        _watch.Tell(change, ActorRefs.NoSender);
        return change;
    }

    /// <summary>
    /// Runs some work while this node is the leader. If the node loses its leadership, the work is cancelled. If it
    /// becomes the leader again, the work starts again. An isolated leader notices a new leader only after an election
    /// timeout, so work that must never run twice at the same time also needs a lock. The work does not run while the
    /// group is on hold: see <see cref="RaftClient.Hold"/>.
    /// </summary>
    /// <param name="work">
    /// The work. Its token is cancelled when the node loses its leadership, also while the thread pool is blocked.
    /// </param>
    /// <param name="stop">Cancels the work, and ends this method.</param>
    /// <returns>
    /// Completes when the work ends by itself, when <paramref name="stop"/> is cancelled, or when the node stops. It
    /// fails with the exception of the work, which is also logged. In a placed set it goes on when the shard moves
    /// away, because the shard can return.
    /// </returns>
    public async Task RunWhileLeader(Func<CancellationToken, Task> work, CancellationToken stop = default)
    {
        try
        {
            for (var node = this;
                node is not null && !await node.RunOnThisNode(work, runsOnHold: false, stop).ConfigureAwait(false);)
                node = node.Next is { } next ? await next(stop).ConfigureAwait(false) : null;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
    }

    /// <summary>The part of <see cref="RunWhileLeader"/> for one node. Returns whether the work has ended.</summary>
    internal Task<bool> RunOnThisNode(Func<CancellationToken, Task> work, bool runsOnHold, CancellationToken stop) =>
        new LeaderWork(this, _role, _time, _log, _ended).Run(work, runsOnHold, stop);

    /// <summary>Waits until this node is the leader.</summary>
    /// <param name="timeout">The time limit.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>True if it is the leader; false after the time limit, or if the node has stopped.</returns>
    public Task<bool> WaitUntilLeader(TimeSpan timeout, CancellationToken cancel = default) =>
        Wait(now => now.Role == NodeRole.Leader && IsLeader, timeout, cancel);

    /// <summary>Waits until a given node is the leader, as this process's node knows it.</summary>
    /// <param name="node">The node.</param>
    /// <param name="timeout">The time limit.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>True if it is the leader; false after the time limit, or if this process's node has stopped.</returns>
    public Task<bool> WaitUntilLeader(NodeId node, TimeSpan timeout, CancellationToken cancel = default) =>
        Wait(now => now.Leader == node, timeout, cancel);

    /// <summary>Waits until a leader is known.</summary>
    /// <param name="timeout">The time limit.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The leader; null after the time limit, or if the node has stopped.</returns>
    public async Task<NodeId?> GetLeader(TimeSpan timeout, CancellationToken cancel = default)
    {
        NodeId? leader = null;
        await Wait(now => (leader = now.Leader) is not null, timeout, cancel).ConfigureAwait(false);
        return leader;
    }

    /// <summary>Waits until another node is the leader.</summary>
    /// <param name="timeout">The time limit.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The leader; null after the time limit, or if the node has stopped.</returns>
    internal async Task<NodeId?> GetOtherLeader(TimeSpan timeout, CancellationToken cancel)
    {
        NodeId? other = null;
        await Wait(now => (other = now.Leader == Node ? null : now.Leader) is not null, timeout, cancel)
            .ConfigureAwait(false);
        return other;
    }

    /// <summary>Waits until a later term than a given one has a leader.</summary>
    /// <returns>The leader, or null after the time limit or if the node has stopped; and the node's term.</returns>
    internal async Task<(NodeId? Leader, long Term)> GetNextLeader(
        long term, TimeSpan timeout, CancellationToken cancel)
    {
        var next = _now;
        return await Wait(now => (next = now) is { Leader: not null } && now.Term > term, timeout, cancel)
            .ConfigureAwait(false)
            ? (next.Leader, next.Term)
            : (null, Term);
    }

    private async Task<bool> Wait(Func<LeadershipChanged, bool> holds, TimeSpan timeout, CancellationToken cancel)
    {
        var waiter = new Waiter(holds, _time.NewSource<bool>());
        _watch.Tell(waiter, ActorRefs.NoSender);
        using var ended = _ended.UnsafeRegister(static one => ((Waiter)one!).Done.TrySetResult(false), waiter);
        try
        {
            var holdsNow = await waiter.Done.Task.WaitAsync(timeout, _time, cancel).ConfigureAwait(false);
            await _time.Resume();
            return holdsNow;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            waiter.Done.TrySetResult(false);
            _watch.Tell(new Unregister(waiter), ActorRefs.NoSender);
        }
    }

    private void RefuseIfPlaced()
    {
        if (Next is not null)
            throw new InvalidOperationException($"A hook would end unnoticed when {Group} moves. {FollowTheLeader}");
    }

    private Hook Register(Hook hook)
    {
        RefuseIfPlaced();
        if (_ended.IsCancellationRequested && !hook.IsLeaders)
            hook.Call(Term);                        // the actor has stopped too
        _watch.Tell(hook, ActorRefs.NoSender);
        return hook;
    }

    private sealed record Waiter(Func<LeadershipChanged, bool> Holds, TaskCompletionSource<bool> Done)
        : INoSerializationVerificationNeeded;

    private sealed record Follower(IActorRef Actor) : INoSerializationVerificationNeeded;

    private sealed record Unregister(object What) : INoSerializationVerificationNeeded;

    private sealed record Hook(Leadership Of, Action<long> Call, bool IsLeaders)
        : INoSerializationVerificationNeeded, IDisposable
    {
        public bool WasLeader { get; } = Of.LeadsWork;

        public void Dispose() => Of._watch.Tell(new Unregister(this), ActorRefs.NoSender);
    }

    private sealed record ChangeHook(Leadership Of, Action<NodeId?> Call)
        : INoSerializationVerificationNeeded, IDisposable
    {
        public void Dispose() => Of._watch.Tell(new Unregister(this), ActorRefs.NoSender);
    }

    /// <summary>Receives the node's events, and calls the hooks and the waiters.</summary>
    private sealed class Watch(Leadership view, IActorRef guardian, CancellationTokenSource ended) : UntypedActor
    {
        private readonly List<Hook> _hooks = [];
        private readonly List<ChangeHook> _changeHooks = [];
        private readonly List<Waiter> _waiters = [];
        private readonly PlainLog _log = new(Context.GetLogger());
        private LeadershipChanged _shown = view._now;       // to subscribers and hooks: a leader on hold does not lead
        private IActorRef? _follower;
        private bool _isKnown;

        protected override void PreStart()
        {
            Context.Watch(guardian);
            GroupEvents.Of(Context.System).Subscribe(view._now.Group, Self);
            Context.System.EventStream.Subscribe(Self, typeof(NodeSuspended));
            guardian.Tell(GetStatus.Instance, Self);        // the node may be the leader already
        }

        protected override void PostStop()
        {
            GroupEvents.Of(Context.System).Unsubscribe(view._now.Group, Self);
            Context.System.EventStream.Unsubscribe(Self);
            _follower = null;                       // it has stopped with the node
            LoseLeadership();
            ended.Cancel();
        }

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case LeadershipChanged changed: Change(changed); break;
                case NodeSuspended node when node.Group == view._now.Group && node.Node == view.Node:
                    LoseLeadership();
                    break;
                case NodeSuspended: break;
                case NodeStatus status:
                    Change(view._now with { Role = status.Role, Term = status.Term, Leader = status.Leader });
                    break;
                case Follower one:
                    _follower = one.Actor;
                    if (_isKnown)
                        _follower.Tell(_shown);
                    break;
                case Hook hook: Add(hook); break;
                case ChangeHook hook: _changeHooks.Add(hook); break;
                case Waiter waiter: Add(waiter); break;
                case Unregister { What: Hook hook }: Remove(_hooks, hook); break;
                case Unregister { What: ChangeHook hook }: Remove(_changeHooks, hook); break;
                case Unregister { What: Waiter waiter }: Remove(_waiters, waiter); break;
                case Terminated: Context.Stop(Self); break;
                default: Unhandled(message); break;
            }
        }

        private void Change(LeadershipChanged changed)
        {
            var before = view._now;
            if (changed.Group != before.Group || changed.Node != before.Node)
                return;
            (view._now, _isKnown) = (changed, true);
            var wasLeader = _shown.Role == NodeRole.Leader;
            _shown = changed.Role == NodeRole.Leader && view._role.IsOnHold
                ? changed with { Role = NodeRole.Follower, Leader = null }
                : changed;
            _follower?.Tell(_shown);
            if (changed.Leader != before.Leader)
                _changeHooks.ToList().ForEach(hook => Call(() => hook.Call(changed.Leader)));
            if (_shown.Role == NodeRole.Leader != wasLeader)
                _hooks.FindAll(IsDue).ForEach(hook => Call(() => hook.Call(changed.Term)));
            foreach (var waiter in _waiters.FindAll(w => w.Holds(changed)))
                waiter.Done.TrySetResult(true);
        }

        private void Add(Hook hook)
        {
            _hooks.Add(hook);
            // This actor can be behind the node, and must not report a role that had ended before the call.
            if (IsDue(hook) && (hook.IsLeaders == hook.WasLeader || hook.IsLeaders == view.LeadsWork))
                Call(() => hook.Call(view._now.Term));
        }

        private void Add(Waiter waiter)
        {
            if (waiter.Holds(view._now))
                waiter.Done.TrySetResult(true);
            else
                _waiters.Add(waiter);
        }

        private bool IsDue(Hook hook) => hook.IsLeaders == (_shown.Role == NodeRole.Leader);

        private void Call(Action hook)
        {
            try
            {
                hook();
            }
            catch (Exception broken)
            {
                _log.Error(broken, "A hook for leadership changes failed");
            }
        }

        private void LoseLeadership() => Change(view._now with { Role = NodeRole.Follower, Leader = null });

        // Compares by identity: the same hook may be registered twice, and this removes only one.
        private static void Remove<T>(List<T> all, T one)
            where T : class
        {
            var at = all.FindIndex(other => ReferenceEquals(other, one));
            if (at >= 0)
                all.RemoveAt(at);
        }
    }
}
