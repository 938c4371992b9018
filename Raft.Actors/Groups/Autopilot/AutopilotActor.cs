using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Threads;
using static Akka.Cluster.ClusterEvent;

namespace Raft.Actors.Autopilot;

/// <summary>
/// Passes the events of Akka.Cluster and the status of the group's nodes to an <see cref="AutopilotDriver"/>, and
/// carries out its decisions.
/// </summary>
internal sealed class AutopilotActor : UntypedActor, IWithTimers
{
    private static readonly TimeSpan OrderLimit = TimeSpan.FromSeconds(10);

    private readonly string _group;
    private readonly RaftClient _client;
    private readonly IActorRef _node;
    private readonly AutopilotSettings _settings;
    private readonly Action<string> _report;
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<string, Akka.Cluster.Member> _members = [];
    private readonly AutopilotDriver _driver;
    private readonly ClusterDowning _downing;
    private readonly string _address;
    private readonly AutopilotMetrics _metrics;
    private readonly HostLoad _load = HostLoad.Of(Context.System);
    private readonly Bundles _bundles = Bundles.Of(Context.System);
    private bool _isOrdering;
    private bool _needsOperator;

    public AutopilotActor(
        string group, NodeId name, IActorRef node, RaftClient client, TimeSpan answersWithin,
        AutopilotSettings settings, Action<string> report)
    {
        (_group, _node, _client, _settings, _report) = (group, node, client, settings, report);
        _metrics = new AutopilotMetrics(group, name);
        _downing = new(_cluster, _log, $"Group {group}");
        _address = PlaceOf(_cluster.SelfAddress);
        _driver = new AutopilotDriver(settings, _address, answersWithin);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The actor.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="name">The name of this process's node.</param>
    /// <param name="node">The node.</param>
    /// <param name="client">The group's client.</param>
    /// <param name="answersWithin">A member that answered the leader within this time is alive.</param>
    /// <param name="settings">The settings of autopilot.</param>
    /// <param name="report">Gets the reason of each decision.</param>
    public static Props Props(
        string group, NodeId name, IActorRef node, RaftClient client, TimeSpan answersWithin,
        AutopilotSettings settings, Action<string> report) =>
        Akka.Actor.Props.Create(() => new AutopilotActor(group, name, node, client, answersWithin, settings, report));

    protected override void PreStart()
    {
        Context.Watch(_node);
        _cluster.Subscribe(Self, InitialStateAsEvents, typeof(IMemberEvent));
        GroupEvents.Of(Context.System).Subscribe(_group, Self);
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        Timers.StartSingleTimer(nameof(CheckNow), CheckNow.Instance, TimeSpan.Zero);
    }

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        GroupEvents.Of(Context.System).Unsubscribe(_group, Self);
        Context.System.EventStream.Unsubscribe(Self);
        _metrics.End();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case IMemberEvent happened: OnMember(happened.Member); break;
            case CheckNow: RequestStatus(); break;
            // At once, so that a new leader does not report its last reason as a follower.
            case LeadershipChanged: RequestOwnStatus(); break;
            case ThisActorSystemQuarantinedEvent by when _members.ContainsKey(PlaceOf(by.RemoteAddress)):
                _downing.QuarantinedBy(by.RemoteAddress);
                break;
            case ThisActorSystemQuarantinedEvent: break;
            case NodeStatus status: OnStatus(status); break;
            case OrderEnded ended: End(ended); break;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }
    }

    /// <summary>The address of a member of Akka.Cluster, as <c>host:port</c>.</summary>
    public static string PlaceOf(Address address) => HostNames.PlaceOf($"{address.Host}:{address.Port}");

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private void OnMember(Akka.Cluster.Member member)
    {
        var place = PlaceOf(member.Address);
        if (member.Status != MemberStatus.Removed)
            _driver.Joined(place);
        if (!member.HasRole(_settings.Role))
            return;
        if (member.Status != MemberStatus.Removed)
        {
            _members[place] = member;
            var zone = _settings.ZoneAmong(member.Roles);
            // WeaklyUp: some member of the cluster is unreachable, so new members do not become Up. The group does not
            // wait for this.
            _driver.ClusterMembers.Update(place, zone, member.Status is MemberStatus.Up or MemberStatus.WeaklyUp);
        }
        else if (_members.TryGetValue(place, out var latest) && latest.Equals(member))
        {
            // After a restart with the same address, the event of the old member comes after that of the new one.
            _members.Remove(place);
            _driver.Left(place, Now);
        }
    }

    private void RequestOwnStatus() => _node.Tell(GetStatus.Instance, Self);

    private void RequestStatus()
    {
        var (interval, wait) = (_settings.Interval, _settings.Interval);
        // Many groups check at the same multiples of the interval, so that each host gets their requests together.
        if (_load.LoadScaling.IsMany)
            wait = (interval * (Math.Round(Now / interval) + 1)) - Now;
        Timers.StartSingleTimer(nameof(CheckNow), CheckNow.Instance, wait);
        _driver.ClusterMembers.RequestSent();
        RequestOwnStatus();
        var provider = ((ExtendedActorSystem)Context.System).Provider;
        foreach (var (place, member) in _members)
        {
            if (place != _address)
                _bundles.SendWithin(
                    interval / 10, _group, provider.ResolveActorRef(member.Address + RemotePeers.LocalPath(_group)),
                    GetStatus.Instance, Self);
        }
    }

    private void OnStatus(NodeStatus status)
    {
        var isOwn = Sender.Path.Address.HasLocalScope;
        _driver.ClusterMembers.RecordAnswer(isOwn ? _address : PlaceOf(Sender.Path.Address), status);
        if (!isOwn)
            return;
        if (_driver.Strangers(status) is [_, ..] strangers)
            _node.Tell(new ForeignNodesSeen(strangers));
        if (status.Serving.Has(Blockers.AwaitsBootstrap))
            _node.Tell(new GroupSeen(_driver.SeesGroup));
        var decision = _driver.Decide(status, Now);
        _report(decision.Reason);
        _metrics.Show(decision.State);
        _downing.Check(address => _driver.LivenessOf(address, status), Now);
        if (decision.State == AutopilotState.NeedsOperator && !_needsOperator)
            _log.Warning("Group {0}: {1}", _group, decision.Reason);
        _needsOperator = decision.State == AutopilotState.NeedsOperator;
        if (decision.Order is { } order && !_isOrdering)
            CarryOut(order, decision);
    }

    private void CarryOut(AutopilotRequest order, AutopilotDecision decision)
    {
        var reason = decision.Reason;
        _log.Info("Group {0}: {1}", _group, reason);
        Context.System.EventStream.Publish(decision);
        _metrics.Ordered(order.Action);
        if (order.Action == AutopilotAction.Found)
        {
            _node.Tell(new BootstrapGroup(order.Members.Members));
            return;
        }

        _isOrdering = true;
        _client.Order(order.Members, OrderLimit).PipeTo(
            Self, success: answer => new OrderEnded(reason, answer), failure: e => new OrderEnded(reason, e.Message));
    }

    private void End(OrderEnded ended)
    {
        _isOrdering = false;
        if (ended.Answer is CommandAnswer.Committed)
            return;
        // Busy is normal while another change is in progress, and hundreds of shards would each warn of it.
        var level = ended.Answer is CommandAnswer.Busy ? LogLevel.InfoLevel : LogLevel.WarningLevel;
        _log.Log(level, null, "Group {0}: this did not succeed yet: {1}: {2}", _group, ended.Reason, ended.Answer);
    }

    private sealed record CheckNow : INoSerializationVerificationNeeded
    {
        public static readonly CheckNow Instance = new();
    }

    private sealed record OrderEnded(string Reason, object Answer) : INoSerializationVerificationNeeded;
}
