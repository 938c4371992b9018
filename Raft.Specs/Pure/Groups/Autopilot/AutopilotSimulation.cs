using System.Collections.Immutable;
using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Autopilot;

/// <summary>
/// Processes that join an Akka.Cluster, leave it, crash and restart, each with an <see cref="AutopilotDriver"/>, in
/// steps of a second. Raft itself is simplified: a running majority elects a leader and commits its commands.
/// </summary>
internal sealed class AutopilotSimulation
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>A leader does not know of a crash that is more recent than this.</summary>
    private static readonly TimeSpan Unnoticed = TimeSpan.FromSeconds(4);

    private readonly Random _random;
    private readonly Func<int, string> _founderOf;
    private readonly List<string> _eventLog = [];

    /// <param name="seed">The seed of all random numbers.</param>
    /// <param name="settings">The settings of all nodes.</param>
    /// <param name="founderOf">The founder in the settings of a node, by its number. The default is node 1.</param>
    public AutopilotSimulation(int seed, AutopilotSettings settings, Func<int, string>? founderOf = null)
    {
        _random = new Random(seed);
        Settings = settings;
        _founderOf = founderOf ?? (_ => settings.Founder);
    }

    public AutopilotSettings Settings { get; }

    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);

    public List<AutopilotProcess> All { get; } = [];

    /// <summary>The group, or null before its bootstrap.</summary>
    public AutopilotGroup? Group { get; private set; }

    /// <summary>The events so far, for the message of a failure.</summary>
    public string EventLog => string.Join('\n', _eventLog.TakeLast(40));

    public IEnumerable<AutopilotProcess> Living => All.Where(p => p.IsUp);

    /// <summary>Starts a new or stopped process, which joins the cluster.</summary>
    public AutopilotProcess Start(AutopilotProcess? process = null, string? address = null)
    {
        if (process is null)
            All.Add(process = new AutopilotProcess(All.Count + 1, $"zone-{_random.Next(3)}"));
        if (process.IsInCluster)
            Remove(process);                    // Akka.Cluster replaces the earlier life of the same address
        process.Start(Now, address, new AutopilotDriver(
            Settings with { Founder = _founderOf(process.Number) }, address ?? process.Address, Step * 2));
        Say($"{process.Name} starts at {process.Address}");
        foreach (var other in All.Where(p => p.IsInCluster && p != process))
            Tell(process, d => d.ClusterMembers.Update(other.Address, other.Zone, isUp: true));
        SendToAll(d => d.ClusterMembers.Update(process.Address, process.Zone, isUp: false));
        SendToAll(d => d.ClusterMembers.Update(process.Address, process.Zone, isUp: true));
        return process;
    }

    /// <summary>
    /// Ends a process without a shutdown. The cluster reports it as unreachable and keeps it as a member.
    /// </summary>
    public void Kill(AutopilotProcess process)
    {
        Say($"{process.Name} dies");
        process.End(Now);
    }

    /// <summary>Removes a member that the cluster downed or that left.</summary>
    public void Remove(AutopilotProcess process)
    {
        Say($"{process.Name} is removed from the cluster");
        process.IsInCluster = false;
        var address = process.Address;
        SendToAll(d => d.ClusterMembers.Remove(address, Now));
    }

    public void Run(TimeSpan span)
    {
        for (var end = Now + span; Now < end;)
        {
            Now += Step;
            var living = Living.ToList();
            foreach (var process in living)
                process.TakeNews(Now);
            Group?.Advance(living, Now, _random);
            foreach (var process in living)
                process.Status = StatusOf(process);
            foreach (var process in living)
                Look(process, living);
        }
    }

    /// <summary>Advances the time until the condition holds.</summary>
    public bool RunUntil(Func<bool> holds, TimeSpan limit)
    {
        for (var end = Now + limit; Now < end && !holds();)
            Run(Step * 5);
        return holds();
    }

    /// <summary>Whether a process runs, or crashed so recently that a leader cannot know it.</summary>
    public bool MayRun(NodeId node) =>
        All.Find(p => p.Name == node) is { } process && (process.IsUp || Now - process.EndedAt <= Unnoticed);

    private void Look(AutopilotProcess process, List<AutopilotProcess> living)
    {
        var clusterMembers = process.Driver.ClusterMembers;
        clusterMembers.RequestSent();
        foreach (var other in living)
        {
            if (_random.Next(10) > 0)
                clusterMembers.RecordAnswer(other.Address, other.Status);
        }

        var decision = process.Driver.Decide(process.Status, Now);
        process.Reason = decision.Reason;
        var peers = All.Where(one => one.IsInCluster).Select(one => new ClusterPeer(
            one.Address, IsUp: true, one.IsUp, process.Driver.LivenessOf(one.Address, process.Status))).ToList();
        foreach (var running in peers.Where(one => one is { IsReachable: true, Liveness: Liveness.Dead }))
            DownNode(running.Address);
        new DowningRule(process.Address).Decide(peers, Now).ForEach(DownNode);
        if (decision.Order is not { } order)
            return;
        Say($"{process.Name}: {decision.Reason}");
        if (order.Action == AutopilotAction.Found)
            Found(process, order.Members.Members);
        else
            Change(order);
    }

    /// <summary>Autopilot downs a node. The node must be down, or have just started.</summary>
    private void DownNode(string address)
    {
        var lost = All.Find(p => p.Address == address && p.IsInCluster);
        if (lost is { IsUp: true } && !IsNew(lost))
            throw new CheckFailed($"{lost.Name} is downed although it runs\n{EventLog}");
        if (lost is { IsUp: false })
            Remove(lost);
    }

    private void Found(AutopilotProcess process, IReadOnlyList<Member> members)
    {
        if (Group is not null)
            throw new CheckFailed($"{process.Name} bootstraps a second group\n{EventLog}");
        if (members.Count != Settings.BootstrapExpect)
            throw new CheckFailed($"{members.Count} nodes bootstrap the group\n{EventLog}");
        Group = new AutopilotGroup(ClusterConfiguration.Create(
            members, [process.Name], target: members.Select(m => m.Node)));
        process.HasGroup = true;
    }

    private void Change(AutopilotRequest order)
    {
        // The leader's own rule, which MemberLifeSpecs and the simulated operator test.
        if (Reconfiguration.TakesVote(Group!.Members, order.Members)
            && Quorum.Count([.. order.Members.Voters], node => MayRun(node)) != VoteResult.Won)
            return;
        if (order.Action != AutopilotAction.Abort)
            CheckVoters(order.Action, Group!.Members.Voters, order.Members.Voters);
        CheckRemoved(order.Members);
        if (_random.Next(20) > 0)                 // an order may be lost with its leader
            Group!.Begin(order.Members);
    }

    private void CheckVoters(AutopilotAction action, ImmutableSortedSet<NodeId> before, IReadOnlyList<NodeId> after)
    {
        if (after.Except(before).Count() > 1 || before.Except(after).Count > 1)
            throw new CheckFailed($"{action} changes more than one voter\n{EventLog}");
        if (after.Count > before.Count && after.Count > Settings.MaxVoters)
            throw new CheckFailed($"{action} results in {after.Count} voters\n{EventLog}");
        if (after.Count < before.Count && after.Count < Settings.MinQuorum)
            throw new CheckFailed($"{action} leaves {after.Count} voters\n{EventLog}");
        if (before.Count(MayRun) * 2 > before.Count && after.Count(MayRun) * 2 <= after.Count)
            throw new CheckFailed($"{action} takes the majority from the running voters\n{EventLog}");
        foreach (var voter in after.Except(before))
        {
            if (Group!.InStepFor(voter, Now) < Settings.Stabilisation)
                throw new CheckFailed($"{voter} becomes a voter without a stable log\n{EventLog}");
        }
    }

    /// <summary>The other nodes do not see a new process immediately.</summary>
    private bool IsNew(AutopilotProcess process) => Now - process.StartedAt <= Settings.Stabilisation * 2;

    /// <summary>Autopilot must not remove a node that runs.</summary>
    private void CheckRemoved(ChangeMembership order)
    {
        var stay = order.Members.Select(m => m.Node).ToHashSet();
        var removed = All.Find(p => p is { IsUp: true, IsInCluster: true }
            && Group!.Members.IsMember(p.Name) && !stay.Contains(p.Name)
            && !IsNew(p));
        if (removed is not null)
            throw new CheckFailed($"{removed.Name} is removed although it runs\n{EventLog}");
    }

    private NodeStatus StatusOf(AutopilotProcess process) =>
        process.HasGroup && Group is { } group ? group.StatusOf(process, Now) : AutopilotGroup.WithoutGroup(process);

    private void Tell(AutopilotProcess process, Action<AutopilotDriver> news) =>
        process.Tell(Now + (Step * _random.Next(6)), news);

    private void SendToAll(Action<AutopilotDriver> news)
    {
        foreach (var process in Living)
            Tell(process, news);
    }

    private void Say(string what) => _eventLog.Add($"{Now.TotalSeconds - 3600,7:0.0} {what}");
}
