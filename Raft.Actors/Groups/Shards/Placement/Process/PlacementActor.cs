using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Autopilot;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Threads;
using Raft.Actors.Timing;

namespace Raft.Actors.Placement;

/// <summary>
/// Runs the <see cref="PlacementHost"/> of a set: it passes the reports on, and stores the record. One actor serves all
/// shards, so an idle host sends one message to each other host in an interval, however many shards there are.
/// </summary>
internal sealed class PlacementActor : UntypedActor, IWithTimers
{
    private readonly PlacedSet _set;
    private readonly OwnShards _own;
    private readonly RoundActions _actions;
    private readonly ClusterDowning _downing;
    private readonly StoredPlacement _stored;
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly Unreachable _unreachable = Unreachable.Of(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LogThrottle _throttle = new(MachineClock.Of(Context.System));
    private readonly List<Removal> _removals = [];
    private PlacementHost? _host;
    private TimeSpan _roundAt;
    private bool _isSaving;

    public PlacementActor(PlacedSet set)
    {
        (_set, _own) = (set, new(Context.System, set));
        _actions = new(Context.System, set.Settings, _own, _log);
        _downing = new(_cluster, _log, $"The set {set.Settings.Set}");
        _stored = new(Context.System, set.Node, set.Settings.Set);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private PlacementSettings Settings => _set.Settings;

    private IEnumerable<Akka.Cluster.Member> ClusterMembers =>
        _cluster.State.Members.Where(member => member.HasRole(_set.Autopilot.Role));

    /// <summary>The actor's name below <c>/user</c>. No group's guardian can have it.</summary>
    public static string NameOf(string set) => $"raft_placement-{set}";

    /// <summary>It runs on the nodes' threads, so that a blocked thread pool does not make its host silent.</summary>
    public static Props Props(PlacedSet set, ActorSystem system) =>
        Akka.Actor.Props.Create(() => new PlacementActor(set)).WithDispatcher(NodeThreads.DispatcherOf(system));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(ConfigurationChanged));
        Load();
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _actions.End();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Due when _host is null: Load(); break;
            case Due: Round(_host); break;
            case Loaded loaded:
                _host = new(Settings, loaded.Record, Random.Shared.NextInt64(1, long.MaxValue), Now);
                Round(_host);
                break;
            case HostReport report when _host?.Hear(report, Now) == true: Hurry(); break;
            case HostReport report: WarnIfForeign(report); break;
            case News: Hurry(); break;
            case ConfigurationChanged changed when Driver.ShardPlace.Of(changed.Group)?.Name == Settings.Set:
                Hurry();
                break;
            case Removal removal: Begin(removal); break;
            case Saved saved: OnSaved(saved.Record); break;
            case Status.Failure failed: OnFailure(failed.Cause); break;
            case UnauthenticatedMessage when _throttle.Allows(nameof(UnauthenticatedMessage)):
                _log.Warning(
                    "The set {0} ignores {1}, whose reports lack the cluster's secret. Give all hosts the same "
                    + "raft.secret", Settings.Set, Sender.Path.Address);
                break;
            case ThisActorSystemQuarantinedEvent by when ClusterMembers.Any(one => one.Address == by.RemoteAddress):
                _downing.QuarantinedBy(by.RemoteAddress);
                break;
            default: break;                     // the events of other groups, and what is logged only now and then
        }
    }

    private void Load() => _stored.Read().PipeTo(Self, success: record => new Loaded(record));

    /// <summary>Begins the next round early, but so that news from many shards still share one.</summary>
    private void Hurry()
    {
        if (_host is not null && _roundAt > Now + (Settings.Interval / 10))
            Schedule(Settings.Interval / 10);
    }

    private void Schedule(TimeSpan wait)
    {
        _roundAt = Now + wait;
        Timers.StartSingleTimer(nameof(Due), Due.Instance, wait);
    }

    private void Round(PlacementHost host)
    {
        Schedule(Settings.Interval);
        if (_own.Collect([.. ClusterMembers.Select(one => AutopilotActor.PlaceOf(one.Address))]) is not { } facts)
            return;
        var round = host.Round(facts, Now);
        _set.Show(round);
        Send(round);
        if (round.Unsaved is { } record && !_isSaving)
        {
            _isSaving = true;
            _stored.Write(record).PipeTo(Self, success: () => new Saved(record));
        }

        _removals.RemoveAll(one => one.Done.Task.IsCompleted
            || (host.IsStored(one.Host) && one.Done.TrySetResult(null)));
        _actions.CarryOut(round);
        _downing.Check(round.View.LivenessOf, Now);
    }

    private void Send(PlacementRound round)
    {
        var provider = ((ExtendedActorSystem)Context.System).Provider;
        foreach (var address in round.Receivers)
        {
            var root = RemotePeers.RootOf(address, provider.DefaultAddress);
            if (ActorPath.TryParse($"{root}/user/{NameOf(Settings.Set)}", out var path)
                && !_unreachable.Has(path.Address))
                provider.ResolveActorRef(path).Tell(round.Report, Self);
        }
    }

    private void Begin(Removal removal)
    {
        if (_set.Latest is not { } round)
            removal.Done.TrySetResult("This host is still starting. Try again.");
        else if (_host!.SetRemoved(round.View, removal.Host, removal.IsRemoved, removal.MayReturn) is { } refusal)
            removal.Done.TrySetResult(refusal);
        else
        {
            // A repeated request waits for the same write, so that a hung disk collects no more than one for a host.
            _removals.Find(one => one.Host == removal.Host)?.Done.TrySetException(
                new TimeoutException("a later request for this host has replaced this one"));
            _removals.Add(removal);
            Hurry();
        }
    }

    private void OnSaved(PlacementStored record)
    {
        _isSaving = false;
        _host!.Saved(record);
        if (_removals.Count > 0)
            Hurry();
    }

    private void OnFailure(Exception cause)
    {
        _isSaving = false;
        if (_throttle.Allows(nameof(OnFailure)))
            _log.Warning(
                "The placement of {0} cannot be read or stored, and this is tried again. Check the disk: {1}",
                Settings.Set, cause.GetBaseException().Message);
        if (_host is null)
            Schedule(Settings.Interval);
    }

    private void WarnIfForeign(HostReport report)
    {
        if ((report.ClusterId != Settings.ClusterId || report.ShardCount != Settings.Shards)
            && _throttle.Allows(report.From))
            _log.Warning(
                "The set {0} ignores {1} at {2}, which has another cluster id or number of shards: {3} and {4}. "
                + "Correct that host's settings, or its seed nodes", Settings.Set, report.From, Sender.Path.Address,
                report.ClusterId, report.ShardCount);
    }

    /// <summary>Something has changed that the next round will show.</summary>
    public sealed record News : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly News Instance = new();
    }

    /// <summary>See <see cref="PlacedSet.SetRemoved"/>.</summary>
    public sealed record Removal(NodeId Host, bool IsRemoved, bool MayReturn, TaskCompletionSource<string?> Done)
        : INoSerializationVerificationNeeded;

    private sealed record Due : INoSerializationVerificationNeeded
    {
        public static readonly Due Instance = new();
    }

    private sealed record Loaded(PlacementStored? Record) : INoSerializationVerificationNeeded;

    private sealed record Saved(PlacementStored Record) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
