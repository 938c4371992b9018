using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>A setting of Akka.NET names a type of an assembly that the program does not have.</summary>
public sealed class MissingTypeSpecs
{
    [Theory]
    [InlineData("akka.loggers=[\"Other.Logger, Other\"]")]
    [InlineData("akka.scheduler.implementation=\"Other.Scheduler, Other\"")]
    [InlineData("akka.remote.dot-netty.tcp.transport-class=\"Other.Transport, Other\"")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_node_ends_with_one_line_and_the_exit_code_of_a_wrong_setting(string setting)
    {
        await using var cluster = ProcessCluster.Prepare(1);

        cluster.Start(1, "--set", setting);

        Assert.Equal(2, await cluster[1].Exit(ProcessCluster.MaxWait));
        Assert.Matches(@"\Araft: Akka.NET cannot start with the settings below akka: .*\n\z", cluster[1].Error);
        NamesTheJitBuildIfItIsNative(cluster[1].Error);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_node_logs_an_error_and_runs_without_an_extension()
    {
        await using var cluster = await ProcessCluster.Start(1, 0, "--set", "akka.extensions=[\"Other.One, Other\"]");

        await cluster[1].WaitForOutput("error: akka.extensions has \"Other.One, Other\", which is no extension");

        NamesTheJitBuildIfItIsNative(cluster[1].Output);
    }

    /// <summary>The native program has only what <c>Reflected.xml</c> keeps.</summary>
    [Theory]
    [InlineData("akka.remote.dot-netty.tcp.log-transport=on")]
    [InlineData("akka.actor.serializers.json=\"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"")]
    [InlineData("akka.remote.watch-failure-detector.implementation-class="
        + "\"Akka.Remote.DeadlineFailureDetector, Akka.Remote\"")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_setting_can_select_another_type_of_Akka(string setting)
    {
        await using var cluster = await ProcessCluster.Start(2, 0, "--set", setting);
        await using var writer = Writer.Of(cluster);

        await writer.Continues(() => cluster[1].Output + cluster[2].Output);

        Assert.DoesNotContain("error:", cluster[1].Output + cluster[2].Output, StringComparison.Ordinal);
    }

    /// <summary>These have Akka's default settings, and so need other types than a node.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_actor_systems_of_the_benchmark_and_of_an_application_start()
    {
        await using var cluster = await ProcessCluster.Start(1);
        var settings = Path.Combine(cluster.Folder, "appsettings.json");
        await File.WriteAllTextAsync(
            settings,
            $$"""{ "raft": { "node": "node-1", "members": { "node-1": "{{cluster.PeerAddressOf(1)}}" } } }""");

        await Succeeds("bench", "--transport", "akka", "--nodes", cluster.RemoteAddressOf(1), "--count", "20");
        await cluster[1].Kill();
        await Succeeds("log", "--config", settings, "--group", "kv", "--data", Path.Combine(cluster.Data, "node-1"));

        static async Task Succeeds(params string[] arguments)
        {
            await using var command = HostProcess.Start(arguments);
            Assert.True(await command.Exit(ProcessCluster.MaxWait) == 0, command.Output + command.Error);
        }
    }

    private static void NamesTheJitBuildIfItIsNative(string text) =>
        Assert.Equal(TestedProgram.Native is not null, text.Contains("run the JIT build", StringComparison.Ordinal));
}
