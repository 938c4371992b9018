using Raft.Specs.Processes;
using Xunit.Abstractions;

namespace Raft.Specs.Chaos.Operator;

/// <summary>A short run of <c>./raft chaos --operations</c>. Each night has a long one.</summary>
public sealed class OperatorRunSpecs(ITestOutputHelper output)
{
    // A store on disk with an archive and the comparison, and the operations that can lose data.
    private const int Seed = 4057;

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Only_a_command_that_says_so_destroys_the_last_copy_of_a_write()
    {
        var run = new OperatorRun(output.WriteLine, CancellationToken.None);

        var error = await run.Run(operations: 5, Seed);

        Assert.True(error is null, error);
        Assert.All(
            ["wipe a majority", "edit the members", "restore", "diverge"], name => Assert.Contains(name, run.Done));
    }
}
