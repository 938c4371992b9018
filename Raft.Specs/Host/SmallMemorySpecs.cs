using Akka.Configuration;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Specs.Host;

/// <summary>The limit for the buffers of a node in a process with little memory.</summary>
public sealed class SmallMemorySpecs
{
    private const long MiB = 1L << 20;

    private static readonly Config Reference = NodePlan.Reference();

    [Theory]
    [InlineData("raft.host.http.max-body-memory")]
    public void A_buffer_takes_at_most_a_sixteenth_of_a_small_memory(string key)
    {
        var defaults = SmallMemory.Defaults(Reference, 256 * MiB).WithFallback(Reference);

        Assert.Equal(16 * MiB, defaults.GetByteSize(key));
    }

    [Fact]
    public void With_much_memory_the_normal_defaults_apply()
    {
        Assert.True(SmallMemory.Defaults(Reference, 4096 * MiB).IsEmpty);
    }

    [Fact]
    public void A_setting_of_the_user_is_not_changed()
    {
        const string key = "raft.snapshot.retain-size";

        var config = ConfigurationFactory.ParseString($"{key} = 100MiB")
            .WithFallback(SmallMemory.Defaults(Reference, 256 * MiB)).WithFallback(Reference);

        Assert.Equal(100 * MiB, config.GetByteSize(key));
    }
}
