using Raft.Specs.Tools.Chaos;
using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Chaos;

/// <summary>A rolling restart of three real processes under load.</summary>
public sealed class RestartSpecs(ITestOutputHelper output)
{
    /// <summary>The time of a request is not checked here, because other specs use the machine too.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task No_request_fails_while_the_nodes_restart_one_by_one()
    {
        // On a busy machine a node needs longer until it has transferred leadership and answered all requests.
        // Its clients can pause for more than a second, which the node must not take for their end.
        var run = new RollingRestart(rounds: 2, output.WriteLine) { Settings = "raft.host.stop-timeout = 80s\n" };

        var result = await run.Run(CancellationToken.None);

        Assert.True(result.Failures.Count == 0, $"{result}");
    }
}
