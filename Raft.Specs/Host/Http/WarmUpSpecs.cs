using Akka.Actor;
using Raft.Host.Http;

namespace Raft.Specs.Host;

/// <summary>The requests that a node serves for itself before it listens.</summary>
public sealed class WarmUpSpecs
{
    [Fact]
    public async Task They_take_the_paths_of_a_missing_key_a_write_and_a_read()
    {
        using var system = ActorSystem.Create("warm");

        Assert.Equal((int[])[404, 200, 200], await WarmUp.Run(system, new FakeOperations(() => null)));
    }
}
