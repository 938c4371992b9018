using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.AspNetCore;
using Raft.Host.Cli;
using Raft.Host.Client;
using Raft.Host.Http;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>
/// Each kind of problem is caused, seen in all places that report problems, and cured as its remedy says. The cases
/// come from the enum, so a new code fails here until <see cref="Faults"/> can cause it.
/// </summary>
public sealed class ProblemSpecs : IDisposable
{
    private readonly MetricsText _metrics = new(NodeMetrics.MeterName);

    public static TheoryData<string> Codes =>
        [.. Enum.GetValues<ProblemCode>().Except(OfSets).Except(OfHosts).Select(code => code.Name())];

    /// <summary>These need a real host. The specs of Data Protection and of quarantines cause them.</summary>
    private static ProblemCode[] OfHosts => [ProblemCode.KeysUnusable, ProblemCode.Quarantined];

    /// <summary>A group cannot have these. The specs and the simulation of placement cause and cure them.</summary>
    private static ProblemCode[] OfSets =>
    [
        ProblemCode.ShardMissing, ProblemCode.ZoneSilent, ProblemCode.TooFewReplicas, ProblemCode.PlacementBlocked,
        ProblemCode.WrongRelease, ProblemCode.AwaitsRebuild,
    ];

    public void Dispose() => _metrics.Dispose();

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [MemberData(nameof(Codes))]
    public void A_problem_is_seen_everywhere_and_its_remedy_cures_it(string code)
    {
        using var ward = new Ward($"ward-{code}");
        var fault = Faults.Cause(ProblemCodes.Find(code)!.Value, ward);

        ward.Cluster.AdvanceUntil(() => Find(fault, code) is not null, what: code);
        var problem = Find(fault, code)!;
        AssertSeenEverywhere(ward, fault.Witness, problem);

        fault.Cure(problem);

        ward.Cluster.AdvanceUntil(
            () => ward.Running.All(node => node.Group().Problems().Count == 0), what: $"the end of {code}");
        Assert.All(ward.Running, node => Assert.Equal(HealthStatus.Healthy, NodeChecks.Ready(node.Group()).Status));
        Assert.Empty(ProblemLines.Of(ViewOf(ward), null));
        Assert.DoesNotContain($"raft_problems{{group=\"{ward.Group}\"", _metrics.Render(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_is_too_old_for_the_log_is_refused_and_a_group_of_one_goes_on()
    {
        using var ward = new Ward("too-old");
        var leader = ward.Start(nodes: 1, machine: node => new Ward.Counter { Level = node.Name == "node-1" ? 3 : 2 });
        ward.Count(level: 3);
        var (old, members) = (Ward.MemberOf(ward.Join()), leader.Group().Client.Members);

        var answer = ward.Cluster.Wait(ward.Cluster.Start(() => members.AddVoter(old, Ward.Limit)));

        Assert.Contains("too old for the log", Assert.IsType<CommandAnswer.Refused>(answer).Reason);
        ward.Count();
        Assert.True(leader.Group().Link.Members is { Voters.Count: 1, Target: null });
    }

    [Fact]
    public void A_group_of_one_has_no_problem()
    {
        using var ward = new Ward("alone");

        ward.Start(nodes: 1);
        ward.Pass(60);

        Assert.Empty(ward.Leader.Group().Problems());
    }

    [Fact]
    public void Only_an_administrator_sees_text_from_the_state()
    {
        using var ward = new Ward("private");
        var fault = Faults.Cause(ProblemCode.EffectsFailing, ward);
        ward.Cluster.AdvanceUntil(() => fault.Witness.Group().Problems().Count > 0);

        var problems = fault.Witness.Group().Problems();

        Assert.Contains(Faults.Secret, GroupProblemBody.Of(problems, withDetail: true)[0].Message);
        Assert.DoesNotContain(Faults.Secret, $"{GroupProblemBody.Of(problems, withDetail: false)[0]}");
    }

    [Fact]
    public void Without_a_leader_the_list_of_the_group_names_the_members_that_have_not_answered()
    {
        using var ward = new Ward("leaderless");
        var fault = Faults.Cause(ProblemCode.NoLeader, ward);
        ward.Pass(5);

        var problems = ProblemsOf(ward);

        Assert.Equal(
            [
                ("no-leader", null),
                .. ward.Cluster.Nodes.Except([fault.Witness]).Select(node => ("member-silent", (string?)node.Name)),
            ],
            problems.Select(problem => (problem.Code, problem.Member)));
    }

    [Fact]
    public void A_voter_that_withholds_its_vote_is_no_part_of_a_majority_and_names_the_way_out()
    {
        using var ward = new Ward("withheld");
        Faults.Cause(ProblemCode.VoteWithheld, ward);
        ward.Pass(10);

        var view = ViewOf(ward);
        var collected = new GroupProblems(null).Of([.. ward.Running.Select(node => node.Group().KnownStatus())]);

        Assert.Equal(
            $"No leader: 2 of 3 voters respond, but {ward.Follower} may not vote yet, and 2 votes are needed. "
            + $"Down: {ward.Leader}.", view.WhyNoLeader());
        Assert.Matches($"have answered: {ward.Leader}\\. .*raft recover", collected[0].Text(withDetail: false));
        Assert.All(view.Problems, problem => Assert.Contains("raft recover", problem.Remedy));
        Assert.All(collected, problem => Assert.Contains("raft recover", problem.Remedy));
    }

    [Fact]
    public void Members_that_all_respond_without_a_leader_get_no_advice_to_recover()
    {
        using var ward = new Ward("separated");
        ward.Start();
        ward.Cluster.Nodes.ToList().ForEach(ward.Cluster.Isolate);
        ward.Pass(10);

        var problems = new GroupProblems(null).Of([.. ward.Running.Select(node => node.Group().KnownStatus())]);

        Assert.DoesNotContain("recover", Assert.Single(problems).Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stray_that_leads_itself_does_not_get_the_real_leader_blamed()
    {
        using var ward = new Ward("stray");
        ward.Start();
        var stray = ward.Join();
        ward.Secede(stray, calls: ward.Leader);
        ward.Cluster.Wait(ward.Cluster.Start(
            () => ward.Leader.Group().Client.Members.AddLearner(Ward.MemberOf(stray), Ward.Limit)));
        ward.Pass(5);

        Assert.Contains(stray.Group().Problems(), problem => problem.Member?.Value == ward.Leader.Name);
        Assert.Equal([stray.Name], ProblemsOf(ward).Select(problem => problem.Member).Distinct());

        ward.Running.Except([ward.Leader, stray]).ToList().ForEach(ward.Cluster.Crash);
        ward.Pass(5);
        var left = new GroupProblems(null).Of([stray.Group().KnownStatus(), ward.Leader.Group().KnownStatus()]);
        Assert.Equal(2, left.Count(problem => problem.Code == ProblemCode.MemberSilent));
    }

    [Fact]
    public void Under_a_leader_that_reports_no_symptoms_a_dead_voter_is_listed_all_the_same()
    {
        using var ward = new Ward("old-leader");
        Faults.Cause(ProblemCode.MemberSilent, ward);
        ward.Pass(10);

        var problems = new GroupProblems(null).Of(
            [.. ward.Running.Select(node => node.Group().KnownStatus() with { Symptoms = [] })]);

        Assert.Equal([ProblemCode.NoSpareVoter, ProblemCode.MemberSilent], problems.Select(problem => problem.Code));
    }

    [Fact]
    public void A_node_that_has_shown_no_status_for_long_is_not_ready()
    {
        using var ward = new Ward("hanging");
        var group = ward.Start(nodes: 1).Group();
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        var health = new Actors.Node.NodeHealth(time);
        health.Show(group.KnownStatus());

        time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(
            ProblemCode.MemberSilent, Assert.Single(health.Known(group.Settings, cannotServe: false).Symptoms).Code);
    }

    private static GroupProblem? Find(Fault fault, string code) => fault.Witness.Group().Problems()
        .FirstOrDefault(problem => problem.Code.Name() == code && problem.Member?.Value == fault.Member?.Name);

    private void AssertSeenEverywhere(Ward ward, TestNode witness, GroupProblem problem)
    {
        var (group, code) = (witness.Group(), problem.Code.Name());
        var status = OverTheWire(group.KnownStatus());
        var isUnready = group.Problems().Any(one => one.Member == status.Node && one.Code.StopsServing());
        Assert.True(isUnready || problem.Member != status.Node || !problem.Code.StopsServing());
        Assert.Contains(problem, group.Judge.Of(status));

        var check = NodeChecks.Ready(group);
        Assert.Equal(isUnready ? HealthStatus.Unhealthy : HealthStatus.Degraded, check.Status);
        Assert.Contains(code, (string[])check.Data["problems"]);
        Assert.Equal(problem.Code == ProblemCode.NodeStopped, NodeChecks.Live(group).Status != HealthStatus.Healthy);

        // The probes of the store. That of gRPC has the verdict of the first.
        Assert.Equal(isUnready, new Readiness(0).Problem(status) is not null);
        Assert.Equal(
            (isUnready && problem.Code != ProblemCode.MemberLagging) || problem.Code == ProblemCode.StateFull,
            ProbesApi.ReasonOf(status, QueryCollection.Empty) is not null);

        Assert.Contains(
            $"raft_problems{{group=\"{ward.Group}\",node=\"{witness.Name}\",code=\"{code}\","
            + $"severity=\"{problem.Severity}\",member=\"{problem.Member}\"}} 1\n",
            _metrics.Render(), StringComparison.Ordinal);

        Assert.Contains(
            $"raft_ready{{group=\"{ward.Group}\",node=\"{witness.Name}\"}} {(isUnready ? 0 : 1)}\n", _metrics.Render(),
            StringComparison.Ordinal);

        // The page shows this list as it is.
        var member = problem.Member?.Value;
        var shown = Assert.Single(ProblemsOf(ward), one => one.Code == code && (one.Member ?? member) == member);
        Assert.Equal(problem.Command, shown.Command);
        var lines = ProblemLines.Of(ViewOf(ward), "https://shop/raft").ToList();
        Assert.Contains(lines, line => line.StartsWith($"{problem.Severity} [{code}] ", StringComparison.Ordinal));
        if (problem.Command is { } command)
            Assert.Contains(lines, line => line.EndsWith($"{command[4..]} --nodes https://shop/raft"));

        // No other member's probe fails for it.
        Assert.All(
            ward.Running.Where(node => node.Group().Link is { Serving.IsReady: true, IsSuspended: false }),
            node => Assert.NotEqual(HealthStatus.Unhealthy, NodeChecks.Ready(node.Group()).Status));
    }

    private static IReadOnlyList<GroupProblemBody> ProblemsOf(Ward ward) => ViewOf(ward).Problems;

    /// <summary>What <c>raft status</c> gets from the nodes, as JSON.</summary>
    private static ClusterView ViewOf(Ward ward)
    {
        var all = ward.Running.Select(node => OverTheWire(node.Group().KnownStatus())).ToList();
        var problems = GroupProblemBody.Of(new GroupProblems(ward.Group).Of(all), withDetail: true);
        return new ClusterView(
        [
            .. all.Select(status => new NodeView(
                new Uri($"http://{status.Node}"),
                JsonSerializer.Deserialize(
                    JsonSerializer.Serialize(
                        StatusBody.From(status, null, null) with { Problems = problems }, AdminJson.Bodies.StatusBody),
                    AdminJson.Bodies.StatusBody),
                null, false)),
        ]);
    }

    private static NodeStatus OverTheWire(NodeStatus status) =>
        (NodeStatus)RaftCodec.Decode("NS", RaftCodec.Encode(status));
}
