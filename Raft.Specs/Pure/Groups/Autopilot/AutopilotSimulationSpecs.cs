using System.Collections.Immutable;
using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Autopilot;

/// <summary>Nodes join, leave, crash and restart while a majority of the voters always runs.</summary>
public sealed class AutopilotSimulationSpecs
{
    private static readonly AutopilotSettings Settings = new()
    {
        Founder = AutopilotProcess.AddressOf(1),
        DeadServer = TimeSpan.FromSeconds(30),
        Stabilisation = TimeSpan.FromSeconds(5),
    };

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_live_voters_keep_their_majority_when_nodes_join_leave_crash_and_return()
    {
        var seeds = SpecRun.NightlySize(usual: 150, all: 3_000);
        // Without a limit, the seeds occupy the whole thread pool, and the specs beside them wait until the end.
        var processors = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.For(1, seeds + 1, processors, seed => Live(new AutopilotSimulation(seed, Settings), seed));
    }

    [Fact]
    public void Two_bootstrapped_groups_of_one_cluster_are_detected()
    {
        var failures = Enumerable.Range(1, 50).Count(seed =>
        {
            try
            {
                Live(new AutopilotSimulation(seed, Settings, AutopilotProcess.AddressOf), seed);
                return false;
            }
            catch (CheckFailed)
            {
                return true;
            }
        });

        Assert.InRange(failures, 1, 50);
    }

    [Fact]
    public void A_node_that_lost_its_disk_does_not_bootstrap_a_second_group()
    {
        var nodes = Enumerable.Range(1, 3).Select(i => new AutopilotProcess(i, "")).ToList();
        var founder = new AutopilotDriver(Settings, nodes[0].Address, TimeSpan.FromSeconds(2));
        var nonMember = AutopilotGroup.WithoutGroup(nodes[0]);
        foreach (var node in nodes)
        {
            founder.ClusterMembers.Update(node.Address, "", isUp: true);
            founder.ClusterMembers.RecordAnswer(node.Address, AutopilotGroup.WithoutGroup(node));
        }

        Assert.Equal(AutopilotAction.Found, founder.Decide(nonMember, TimeSpan.Zero).Order?.Action);
        founder.ClusterMembers.RecordAnswer(nodes[1].Address, AutopilotGroup.WithoutGroup(nodes[1]) with
        {
            Configuration = ClusterConfiguration.Of(nodes.Select(n => new Member(n.Name, n.Address))),
        });

        Assert.Null(founder.Decide(nonMember, TimeSpan.Zero).Order);
    }

    private static void Live(AutopilotSimulation world, int seed)
    {
        var random = new Random(unchecked(seed * 31));
        try
        {
            for (var turn = 0; turn < 30; turn++)
            {
                InjectFault(world, random);
                world.Run(TimeSpan.FromSeconds(random.Next(random.Next(4) == 0 ? 40 : 8)));
            }

            Settle(world);
        }
        catch (CheckFailed broken)
        {
            throw new CheckFailed($"seed {seed}: {broken.Message}");
        }
    }

    private static void InjectFault(AutopilotSimulation world, Random random)
    {
        var living = world.Living.ToList();
        var down = world.All.Where(p => !p.IsUp).ToList();
        switch (random.Next(6))
        {
            case 0 or 1 when world.All.Count < 9:
                world.Start();
                break;
            case 2 when living.Count > 0:
                var victim = living[random.Next(living.Count)];
                world.Kill(victim);
                if (random.Next(2) == 0)
                    world.Remove(victim);
                break;
            case 3 when down.Count > 0:
                var back = down[random.Next(down.Count)];
                // The founder keeps its address until it has bootstrapped the group, because the other nodes have it in
                // their settings.
                var moves = random.Next(3) == 0 && (back.Number > 1 || world.Group is not null);
                world.Start(back, moves ? $"{back.Address[..^1]}{random.Next(2, 10)}" : null);
                break;
            case 4 when living.Count > 0:
                world.Remove(living[random.Next(living.Count)]);      // and its process runs on for a while
                break;
            default: break;
        }
    }

    /// <summary>Restarts the nodes that a majority needs. Then the members must become stable.</summary>
    private static void Settle(AutopilotSimulation world)
    {
        foreach (var process in world.Living.Where(p => !p.IsInCluster).ToList())
            world.Kill(process);
        foreach (var process in world.All.Where(p => !p.IsUp && (p.Number == 1 || Needs(world))).ToList())
            world.Start(process);
        while (world.Living.Count() < world.Settings.MinQuorum)
            world.Start();
        foreach (var process in world.All.Where(p => !p.IsUp && p.IsInCluster && p.Number % 2 == 0))
            world.Remove(process);
        if (!world.RunUntil(() => MissingState(world) is null, TimeSpan.FromMinutes(5)))
            throw new CheckFailed($"{MissingState(world)}\n{Reasons(world)}");
    }

    private static string? MissingState(AutopilotSimulation world)
    {
        if (world.Group is not { Members: var members })
            return "there is no group";
        var living = world.Living.ToDictionary(p => p.Name);
        var wanted = Math.Min(world.Settings.MaxVoters, living.Count - 1 + (living.Count % 2));
        if (members.Members.Count != living.Count || !members.Members.Keys.All(living.ContainsKey))
            return $"{members} are the members, and {string.Join(' ', living.Keys)} run";
        if (members.Voters.Count != wanted || members.Target is not null || members.IsJoint)
            return $"{members} are the members, and {wanted} should vote";
        if (members.Members.Values.Any(m => living[m.Node].Address != m.Address))
            return "an address is out of date";
        if (world.All.Find(p => p is { IsUp: false, IsInCluster: true }) is { } dead)
            return $"the cluster still waits for {dead.Name}, which is dead";
        int VotersInZoneOf(NodeId node) => members.Voters.Count(v => living[v].Zone == living[node].Zone);
        var most = members.Voters.Max(VotersInZoneOf);
        return members.Members.Keys.Any(m => !members.IsVoter(m) && most - VotersInZoneOf(m) >= 2)
            ? $"a learner stands by, and another zone has {most} voters"
            : null;
    }

    private static bool Needs(AutopilotSimulation world) =>
        world.Group is not { Members: var now } || Lacks(world, now.Voters) || Lacks(world, now.Outgoing);

    private static bool Lacks(AutopilotSimulation world, ImmutableSortedSet<NodeId> voters) =>
        voters.Count > 0 && world.Living.Count(p => voters.Contains(p.Name)) * 2 <= voters.Count;

    private static string Reasons(AutopilotSimulation world) =>
        string.Join('\n', world.Living.Select(p => $"{p.Name}: {p.Reason}")) + $"\n{world.EventLog}";
}
