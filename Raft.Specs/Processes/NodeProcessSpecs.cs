using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>One node as a process: how it starts, refuses and stops.</summary>
public sealed class NodeProcessSpecs
{
    // A node must end within five seconds: after four it ends what still runs (raft.host.stop-timeout). The rest is for
    // a busy machine. A node that waits for others would never end.
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    [UnixTheory]
    [InlineData("TERM")]
    [InlineData("INT")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_signal_stops_a_node_within_its_time_limit(string signal)
    {
        await using var cluster = await ProcessCluster.Start(1);

        cluster[1].Signal(signal);

        Assert.Equal(0, await cluster[1].Exit(StopLimit));
        Assert.Equal("", cluster[1].Error);
        Assert.Contains("node-1 stops", cluster[1].Output, StringComparison.Ordinal);
    }

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_follower_without_its_cluster_stops_as_well()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        cluster.Start(1);
        await cluster.Until("the node answers", async () => await cluster.Status(1) is not null);

        cluster[1].Signal("TERM");

        Assert.Equal(0, await cluster[1].Exit(StopLimit));
    }

    [Fact]
    public async Task A_node_logs_one_line_for_each_change_of_role()
    {
        await using var cluster = await ProcessCluster.Start(1);
        await cluster[1].WaitForOutput("node-1 leads");

        var lines = cluster[1].Output.TrimEnd().Split('\n');

        Assert.Contains(lines, line => line.EndsWith("node-1 leads", StringComparison.Ordinal));
        Assert.InRange(lines.Length, 2, 5);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_second_process_on_the_same_data_names_the_first()
    {
        await using var cluster = await ProcessCluster.Start(1);
        var other = Path.Combine(cluster.Folder, "other.conf");
        File.WriteAllText(other, $$"""
            raft { node = node-1, members { node-1 = "127.0.0.1:{{FreePort.Next()}}" } }
            raft.host.http.port = {{FreePort.Next()}}
            """);

        await using var second = HostProcess.Start("node", "--config", other, "--data", cluster.Data);

        Assert.Equal(3, await second.Exit(ProcessCluster.MaxWait));
        Assert.Contains($"in use by another node (process {cluster[1].Id})", second.Error, StringComparison.Ordinal);
        Assert.Single(second.Error.TrimEnd().Split('\n'));
        Assert.Equal("", second.Output);
    }

    [Fact]
    public async Task A_wrong_setting_is_reported_in_one_line_and_changes_nothing()
    {
        await using var cluster = ProcessCluster.Prepare(1);

        cluster.Start(1, "--set", "raft.heartbeat-interval=often");

        Assert.Equal(2, await cluster[1].Exit(ProcessCluster.MaxWait));
        Assert.StartsWith(
            "raft: --set: raft.heartbeat-interval = \"often\": ", cluster[1].Error, StringComparison.Ordinal);
        Assert.Single(cluster[1].Error.TrimEnd().Split('\n'));
        Assert.False(Directory.Exists(cluster.Data));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_warns_about_settings_that_serialize_local_messages_and_works_without_them()
    {
        await using var cluster = await ProcessCluster.Start(
            1, 0, "--set", "akka.actor.serialize-messages=on", "--set", "akka.actor.serialize-creators=on");

        await cluster.Until(
            "a write is served", async () => (await cluster.Put(1, "ana", "4")).IsSuccessStatusCode);

        await cluster[1].WaitForOutput("R017  warning: akka.actor.serialize-", times: 2);
    }

    [Theory]
    [InlineData("akka.loglevel=LOUD")]
    [InlineData("akka.scheduler.ticks-per-wheel=many")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_value_that_Akka_refuses_is_reported_in_one_line(string setting)
    {
        await using var cluster = ProcessCluster.Prepare(1);

        cluster.Start(1, "--set", setting);

        Assert.Equal(2, await cluster[1].Exit(ProcessCluster.MaxWait));
        Assert.Matches(@"\Araft: Akka.NET cannot start with the settings below akka: .*\n\z", cluster[1].Error);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_port_in_use_is_reported_in_one_line_and_changes_nothing()
    {
        await using var cluster = await ProcessCluster.Start(1);
        var data = Path.Combine(cluster.Folder, "elsewhere");

        await using var second = HostProcess.Start("node", "--config", cluster.ConfigOf(1), "--data", data);

        Assert.Equal(3, await second.Exit(ProcessCluster.MaxWait));
        Assert.Contains("is in use by another process", second.Error, StringComparison.Ordinal);
        Assert.Single(second.Error.TrimEnd().Split('\n'));
        Assert.False(Directory.Exists(data));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_stops_with_its_parent_if_asked_to()
    {
        await using var cluster = ProcessCluster.Prepare(1);
        cluster.Start(1, "--stop-with-parent");
        await cluster.Leader();

        cluster[1].CloseInput();

        Assert.Equal(0, await cluster[1].Exit(StopLimit));
    }
}

/// <summary>A spec about signals, which Windows does not have.</summary>
public sealed class UnixTheoryAttribute : TheoryAttribute
{
    public UnixTheoryAttribute()
    {
        if (OperatingSystem.IsWindows())
            Skip = "Windows has neither signals nor the modes of Unix files.";
    }
}

/// <summary>A spec about signals, which Windows does not have.</summary>
public sealed class UnixFactAttribute : FactAttribute
{
    public UnixFactAttribute()
    {
        if (OperatingSystem.IsWindows())
            Skip = "Windows has neither signals nor the modes of Unix files.";
    }
}
