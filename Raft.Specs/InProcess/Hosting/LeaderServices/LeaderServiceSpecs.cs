using System.Collections.Concurrent;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.InProcess.Groups;

namespace Raft.Specs.InProcess.Hosting.LeaderServices;

/// <summary>A service that runs only on the leader.</summary>
public sealed class LeaderServiceSpecs
{
    [Fact]
    public void Each_leader_gets_a_greater_token_also_without_a_command_and_the_last_run_is_cancelled()
    {
        List<(long Token, CancellationToken Cancel)> runs = [];
        using var ward = Start((leader, cancel) =>
        {
            runs.Add((leader.FencingToken, cancel));
            return Task.CompletedTask;
        });

        for (var election = 0; election < 4; election++)
        {
            ward.Cluster.Isolate(ward.Cluster.WaitForLeader());
            ward.Pass(10);
            ward.Cluster.Heal();
            ward.Pass(2);
        }

        Assert.Equal([true, true, true, true, false], runs.Select(run => run.Cancel.IsCancellationRequested));
        Assert.Equal(runs.Select(run => run.Token).Distinct().Order(), runs.Select(run => run.Token));
    }

    [Fact]
    public void A_service_restarts_with_growing_pauses_and_is_a_problem_until_a_run_lasts()
    {
        List<DateTimeOffset> starts = [];
        using var ward = Start((leader, cancel) =>
        {
            starts.Add(leader.Group.Time.GetUtcNow());
            // HttpClient throws this for its own timeout.
            return starts.Count < 8 ? throw new TaskCanceledException() : Never().WaitAsync(cancel);
        });

        ward.Pass(100);
        Assert.Equal([1, 2, 4, 8, 16, 30, 30], starts.Zip(starts.Skip(1), (a, b) => (int)(b - a).TotalSeconds));
        Assert.Equal(ProblemCode.ServiceFailing, Assert.Single(ward.Leader.Group().Problems()).Code);

        ward.Pass(30);
        Assert.Empty(ward.Leader.Group().Problems());
    }

    [Fact]
    public void A_service_that_always_times_out_is_one_lasting_problem()
    {
        using var ward = Start(
            (leader, cancel) => Never().WaitAsync(TimeSpan.FromSeconds(45), leader.Group.Time, cancel));
        ward.Pass(45);

        for (var look = 0; look < 20; look++, ward.Pass(5))
            Assert.Equal(ProblemCode.ServiceFailing, Assert.Single(ward.Leader.Group().Problems()).Code);
    }

    [Theory]
    [InlineData(230, 100)]
    [InlineData(230, 100, 0)]
    [InlineData(600, 86_400)]
    [InlineData(90_000, 604_800, 604_800)]
    [InlineData(172_830, 86_400, 86_400, 86_400)]
    [InlineData(30, 86_400, 0)]
    [InlineData(600, 0, 86_400)]
    public void Only_repeated_slow_failures_need_a_long_run_as_proof(int proofSeconds, params int[] runSeconds)
    {
        var failed = new FailedRuns();

        Array.ForEach(runSeconds, seconds => failed.Add(TimeSpan.FromSeconds(seconds)));

        Assert.Equal(proofSeconds, failed.Proof.TotalSeconds);
    }

    [Fact]
    public void A_hold_cancels_services_and_jobs_and_stops_the_backups_until_its_release()
    {
        using var folder = TempFolder.Create("hold");
        List<CancellationToken> runs = [];
        using var ward = Start(
            (_, cancel) => Run(cancel), $"raft.backup {{ every = 8s, folder = \"{$"{folder}".WithSlashes()}\" }}");
        var group = ward.Leader.Group();
        _ = ward.Cluster.Start(() => group.Leadership.RunWhileLeader(Run));
        ward.Pass(10);

        ward.Cluster.Wait(group.Client.Hold(Ward.Limit));
        var before = Directory.GetFiles(folder).Length;
        ward.Pass(60);

        Assert.Equal([true, true], runs.Select(run => run.IsCancellationRequested));
        Assert.Equal(before, Directory.GetFiles(folder).Length);
        Assert.Equal([ProblemCode.OnHold], group.Problems().Select(one => one.Code));
        ward.Cluster.Wait(group.Client.ReleaseHold(Ward.Limit));
        ward.Pass(10);
        Assert.Equal([true, true, false, false], runs.Select(run => run.IsCancellationRequested));
        Assert.True(Directory.GetFiles(folder).Length > before);
        Assert.Empty(group.Problems());

        Task Run(CancellationToken cancel)
        {
            runs.Add(cancel);
            return Never().WaitAsync(cancel);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_former_leader_has_a_problem_only_if_its_service_does_not_stop(bool isStuck)
    {
        using var ward = Start((_, _) => isStuck ? Never() : throw new IOException("no printer"));

        ward.Cluster.Wait(ward.Leader.Group().Client.TransferLeadership(null, Ward.Limit));
        ward.Pass(35);

        Assert.Equal(isStuck, ward.Leader.Group().Problems().Any(one => one.Code == ProblemCode.ServiceFailing));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_host_runs_it_in_a_scope_for_each_shard_also_after_a_restart_and_ends_it_before_the_nodes()
    {
        var ended = new ConcurrentQueue<string>();
        var begun = new ConcurrentBag<Sweeper>();
        await using var shop = new ShopCluster
        {
            HasNodes = false,
            Services = services => services.AddSingleton(ended).AddSingleton(begun)
                .AddRaftLeaderService<Sweeper>("bank").AddRaftLeaderService<Sweeper>("bank")
                .AddAkka("shop", (akka, provider) => akka.WithRaftShards<Ward.Counter>(
                    "bank", 2, provider.GetRequiredService<IConfiguration>().GetSection("raft"), _ => "")),
        };
        await shop.Start(0);
        await Wait.Until("both shards have a run", () => begun.Count == 2);
        var groups = HostedSystem.AllIn(shop[0]).Single();
        var first = groups.Find("bank-1")!;

        await first.Stop();
        await Wait.Until("its run ends", () => ended.TryDequeue(out _));
        groups.Start(first.Name, first.Settings, () => new Ward.Counter());
        await Wait.Until("the new node has a run", () => begun.Distinct().Count() == 3);
        await shop.Stop();

        Assert.Equal(["bank-1 runs", "bank-2 runs"], ended.Order());
    }

    private static Task Never() => new TaskCompletionSource().Task;

    private static Ward Start(Func<RaftLeaderContext, CancellationToken, Task> service, string hocon = "")
    {
        var ward = new Ward("led");
        ward.Start(hocon: hocon);
        foreach (var node in ward.Running)
            _ = ward.Cluster.Start(() => new LeaderJob(node.Group(), "Billing", service).Run(default));
        ward.Pass(1);
        return ward;
    }

    private sealed class Sweeper(ConcurrentBag<Sweeper> begun, ConcurrentQueue<string> ended)
        : IRaftLeaderService, IDisposable
    {
        private RaftGroup? _group;

        public Task Run(RaftLeaderContext leader, CancellationToken cancel)
        {
            _group = leader.Group;
            begun.Add(this);
            return Never().WaitAsync(cancel);
        }

        public void Dispose() => ended.Enqueue($"{_group!.Name} {(_group.Stopped.IsCompleted ? "is gone" : "runs")}");
    }
}
