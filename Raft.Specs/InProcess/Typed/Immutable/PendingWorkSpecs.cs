using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>Timers and effects on three nodes, in virtual time.</summary>
public sealed class PendingWorkSpecs
{
    [Fact]
    public void A_timer_fires_on_time_with_one_entry()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        cluster.Pass(5);
        cluster.Send(new Later("a", 30));
        var before = cluster.LastIndex();

        cluster.Pass(29.9);
        Assert.Equal("", cluster.Agreed());
        cluster.Pass(0.2);
        Assert.Equal("a", cluster.Agreed());
        cluster.Pass(30);

        Assert.Equal(before + 1, cluster.LastIndex());
    }

    [Fact]
    public void The_idle_time_counts_after_each_change_of_the_leader()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        cluster.Send(new Later("a", 60));

        cluster.Pass(20);
        cluster.Wait(cluster.WaitForLeader().Group().Client.TransferLeadership(null, DiaryCluster.Limit));
        cluster.Pass(20);
        var restarted = cluster.WaitForLeader();
        cluster.Restart(restarted);
        restarted.Group().Campaign();
        Assert.Equal(restarted, cluster.WaitForLeader());       // only the votes have told it the time
        cluster.Pass(15);
        Assert.Equal("", cluster.Agreed());
        cluster.Pass(7);

        Assert.Equal("a", cluster.Agreed());
    }

    [Fact]
    public void A_timer_whose_command_fails_is_logged_and_blocks_no_other()
    {
        using var cluster = DiaryCluster.Of(() => new Diary(text => Buggy(text == "a" ? "bad" : "")));
        cluster.Send(new Later("a", 1));
        cluster.Send(new Later("b", 1));

        cluster.Pass(5);

        Assert.Equal("b", cluster.Agreed());
        Assert.Single(cluster.Log, line => line.Contains("The command of the timer 'a'"));
    }

    [Fact]
    public void The_name_of_a_timer_cannot_forge_a_line_of_the_log()
    {
        using var cluster = DiaryCluster.Of(() => new Diary(text => Buggy(text.StartsWith('a') ? "bad" : "")));
        cluster.Send(new Later("a\nwarn: forged\e]0;", 1));

        cluster.Pass(5);

        Assert.Single(cluster.Log, line => line.Contains(@"the timer 'a\u000awarn: forged\u001b]0;'"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_timer_and_the_result_of_an_effect_wait_for_room(bool isMemory)
    {
        var (isFull, sent) = (true, 0);
        Exception full = isMemory
            ? new InsufficientMemoryException()
            : new CommandFailedException("a limit") { IsTemporary = true };
        using var cluster = DiaryCluster.Of(() => new Diary(
            text => _ = isFull && text is "a" or "b" ? throw full : text, (_, _) => Task.FromResult(sent++)));
        cluster.Send(new Later("b", 1));
        cluster.Send(new Post("a"));
        cluster.Pass(15);
        Assert.Equal("", cluster.Agreed());

        isFull = false;
        cluster.Pass(15);

        Assert.Equal(("a b", 1), (cluster.Agreed(), sent));
    }

    [Fact]
    public void A_failing_effect_is_tried_ever_more_rarely_is_visible_and_blocks_no_other()
    {
        var runs = new List<RaftEffectRun>();
        using var cluster = new RaftTestCluster(node => node.Start("failing", () => new Diary(send: (text, run) =>
        {
            runs.AddRange(text == "a" ? [run] : []);
            return text == "c" || run.Attempt > 5 ? Task.CompletedTask : throw new IOException("no stamps");
        })));
        Array.ForEach(["a", "b", "c"], text => cluster.Send(new Post(text)));
        var leader = cluster.WaitForLeader().Group();

        cluster.Pass(10);                       // after 0, 0.5, 1.5, 3.5 and 7.5 s
        Assert.Equal(("c", 5, 2), (cluster.Agreed(), runs.Count, Failing()));
        Assert.Equal(HealthStatus.Degraded, NodeChecks.Ready(leader).Status);
        Assert.Contains($"{runs[0].Id} has failed: no stamps", Assert.Single(cluster.Log));
        cluster.Pass(10);

        Assert.Equal(("c a b", 0), (cluster.Agreed(), Failing()));
        Assert.Equal(HealthStatus.Healthy, NodeChecks.Ready(leader).Status);
    }

    [Fact]
    public void Effects_that_hang_have_limited_places_and_are_cancelled()
    {
        var runs = new List<RaftEffectRun>();
        using var cluster = DiaryCluster.Of(() => new Diary(send: (text, run) =>
        {
            runs.AddRange(text == "hangs" ? [run] : []);
            return text == "hangs" ? new TaskCompletionSource().Task : Task.CompletedTask;
        }));
        for (var i = 0; i < 5; i++)
            cluster.Send(new Post("hangs"));
        cluster.Send(new Post("parcel", IsParcel: true));

        cluster.Pass(1);
        Assert.Equal(("parcel", 2), (cluster.Agreed(), runs.Count));
        cluster.Pass(30);
        Assert.Equal([true, true, false, false], runs.Select(run => run.Cancel.IsCancellationRequested));
        cluster.Isolate(cluster.WaitForLeader());
        cluster.Pass(5);

        Assert.Equal([true, true, false, false], runs.Skip(2).Select(run => run.Cancel.IsCancellationRequested));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_leader_hands_over_only_if_effects_wait_for_its_pool_and_ever_more_rarely()
    {
        using var cluster = DiaryCluster.Of(() => new Diary(send: (_, _) => new TaskCompletionSource().Task));
        var first = cluster.WaitForLeader();
        first.PoolDelay = TimeSpan.FromSeconds(4);
        cluster.Pass(30);
        Assert.Equal(first, cluster.WaitForLeader());

        cluster.Send(new Post("hangs"));
        cluster.Pass(1);
        var second = cluster.WaitForLeader();
        cluster.Pass(100);
        Assert.Equal((second, false), (cluster.WaitForLeader(), second == first));

        foreach (var node in cluster.Nodes)
            node.PoolDelay = first.PoolDelay;
        cluster.Pass(600);
        Assert.InRange(cluster.Log.Count(line => line.Contains("has run nothing new for 4 s")), 4, 3 * 7);
    }

    [Fact]
    public void A_preferred_leader_gets_its_leadership_back_only_when_its_pool_runs_again()
    {
        using var cluster = new RaftTestCluster(node => RaftGroups.Get(node.System).StartShards(
            "diary", 1, () => new Diary(send: (_, _) => Task.Delay(TimeSpan.FromSeconds(1), node.Time))));
        cluster.Pass(20);
        var preferred = cluster.WaitForLeader();
        preferred.PoolDelay = TimeSpan.FromSeconds(4);

        cluster.Send(new Post("a"));
        cluster.Pass(60);
        Assert.NotEqual(preferred, cluster.WaitForLeader());
        preferred.PoolDelay = default;
        cluster.Pass(3);
        Assert.NotEqual(preferred, cluster.WaitForLeader());
        cluster.Pass(30);

        Assert.Equal(preferred, cluster.WaitForLeader());
    }

    [Fact]
    public void An_effect_cannot_read_the_state()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());

        cluster.Send(new Post("peek"));

        Assert.Contains("Put what an effect needs into its record", Assert.Single(cluster.Log));
    }

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_timer_and_each_effect_counts_once_despite_crashes_partitions_and_snapshots(int seed)
    {
        var (random, ids) = (new Random(seed), new HashSet<(string Text, string Id)>());
        using var cluster = DiaryCluster.Of(() => new Diary(send: (text, run) =>
        {
            ids.Add((text, run.Id));
            return run.Attempt > text[^1] % 3 ? Task.CompletedTask : throw new IOException();
        }), seed, "raft.snapshot.every-entries = 10");
        var texts = Enumerable.Range(10, 40).Select(number => $"{number}").ToList();
        foreach (var text in texts)
        {
            cluster.Send<RaftDone>(random.Next(2) == 0 ? new Post(text) : new Later(text, random.Next(3)));
            var node = cluster.Nodes[random.Next(3)];
            switch (random.Next(5))
            {
                case 0: cluster.Restart(node); break;
                case 1: cluster.Isolate(node); break;
                case 2: node.Group().Suspend(); break;
                default: continue;
            }

            cluster.Pass(random.NextDouble() * 3);
            node.Group().Resume();
            cluster.Heal();
        }

        cluster.Pass(20);

        Assert.Equal(texts, cluster.Agreed().Split(' ').Order());
        Assert.Distinct(ids.Select(one => one.Text));
        Assert.Distinct(ids.Select(one => one.Id));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_command_needs_little_more_with_100_000_timers_than_with_ten()
    {
        var (machine, index) = (new Diary().Core, 0);

        Start(10, "first");
        var few = Start(10, "first");
        Start(100_000, "more");

        Assert.InRange(Start(10, "first"), 0, 4 * few);

        // The allocated bytes stand for the work, because a time would depend on the other specs.
        long Start(int count, string name)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < count; i++)
                machine.Apply(new(++index, 1), machine.Handlers.WriteCommand(new Later($"{name}{i}", i)));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static long Failing()
    {
        var count = -1L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "raft.effects.failing")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, now, tags, _) => count = tags[0].Value is "failing" ? now : count);
        listener.Start();
        listener.RecordObservableInstruments();
        return count;
    }
}
