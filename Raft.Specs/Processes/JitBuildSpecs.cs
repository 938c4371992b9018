using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>CI starts the native program in the other specs of processes. These always start the JIT build.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class JitBuildSpecs
{
    [Fact]
    public async Task Three_nodes_keep_a_write_through_a_killed_leader_and_stop_with_success()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        foreach (var node in (int[])[1, 2, 3])
            cluster.StartProgram(node, TestedProgram.JitBuild);
        var leader = await cluster.Leader();
        Assert.Equal(0, (await Run("set", "ana", "4")).Code);

        await cluster[leader].Kill();
        await cluster.Leader();
        cluster.StartProgram(leader, TestedProgram.JitBuild);

        await cluster.Leader();
        Assert.Equal((0, "4\n"), await Run("get", "ana"));
        var (status, range) = await cluster.Send(leader, HttpMethod.Post, "/v3/kv/range", """{"key":"YW5h"}""");
        Assert.Equal((200, "1"), (status, range.GetProperty("count").ToString()));
        cluster[leader].CloseInput();
        Assert.Equal(0, await cluster[leader].Exit(ProcessCluster.MaxWait));

        async Task<(int Code, string Output)> Run(params string[] line)
        {
            await using var command = HostProcess.StartVersion(
                TestedProgram.JitBuild, [.. line, "--nodes", cluster.Nodes, "--timeout", "60s"]);
            return (await command.Exit(ProcessCluster.MaxWait), command.Output);
        }
    }

    [Fact]
    public async Task A_missing_extension_is_reported_without_the_advice_for_the_native_program()
    {
        await using var cluster = ProcessCluster.Prepare(1);
        File.AppendAllText(cluster.ConfigOf(1), "akka.extensions = [\"Other.One, Other\"]\n");

        cluster.StartProgram(1, TestedProgram.JitBuild);

        await cluster[1].WaitForOutput("which is no extension");
        Assert.DoesNotContain("run the JIT build", cluster[1].Output, StringComparison.Ordinal);
    }
}
