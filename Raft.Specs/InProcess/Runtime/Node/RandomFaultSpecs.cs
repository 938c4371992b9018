using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// Runs a cluster with random faults from seeds. To run one again: <c>Raft.Specs trace faults SEED lines</c>.
/// </summary>
public sealed class RandomFaultSpecs : NodeSpecs
{
    private static readonly int Runs = SpecRun.Size(quick: 1, all: 6);

    [Theory]
    [InlineData(100)]
    [InlineData(200)]
    [InlineData(300)]
    [InlineData(400)]
    public void After_random_faults_every_node_has_each_acknowledged_write_once_and_no_refused_write(int seeds)
    {
        var acknowledged = 0;
        for (var seed = seeds; seed < seeds + Runs; seed++)
        {
            var world = new VirtualWorld(seed, shuffle: true);
            acknowledged += Run(world).Acknowledged;
        }

        Assert.True(acknowledged > 30 * Runs, $"only {acknowledged} writes came through in all these storms");
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_random_faults_contain_every_kind_of_fault()
    {
        var kinds = new SortedSet<string>(StringComparer.Ordinal);
        for (var seed = 1; seed <= 10; seed++)
            kinds.UnionWith(Run(new VirtualWorld(seed, shuffle: true)).Faults.Keys);

        var expected = new[]
        {
            "process crash", "machine crash", "isolation", "transfer", "disk Write Fail", "disk Write FailButStored",
            "disk Write Reject", "disk Write Never", "disk Write NeverButStored",
        };
        Assert.Empty(expected.Except(kinds));
    }

    private static RandomFaults Run(VirtualWorld world)
    {
        try
        {
            return RandomFaults.Run(world);
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"the run of seed {world.Seed}: {e.Message}", e);
        }
    }
}
