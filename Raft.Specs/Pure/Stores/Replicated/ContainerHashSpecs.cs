using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using static Raft.Actors.Replicated.ContainerCommand;
using static Raft.Specs.Pure.Stores.Replicated.ContainerBytes;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>The hash of the collections depends on all of their state, and on nothing else.</summary>
public sealed class ContainerHashSpecs
{
    [Fact]
    public void After_each_command_it_is_that_of_a_restored_image_and_of_no_other_state()
    {
        var (machine, random, states) = (new ContainerMachine(), new Random(1), new Dictionary<ulong, string>());
        for (var index = 1; index <= 1500; index++)
        {
            machine.Apply(new CommandContext(index, 1, 100L * index), Command(random).ToBytes());
            var (image, restored) = (ImageOf(machine), new ContainerMachine());
            restored.Restore(new MemoryStream(image));

            Assert.Equal(restored.StateHash, machine.StateHash);
            var state = Convert.ToHexString(image.AsSpan(1 + sizeof(long)));    // without the clock
            Assert.Equal(state, states.GetValueOrDefault(machine.StateHash, state));
            states[machine.StateHash] = state;
        }
    }

    [Fact]
    public void It_depends_on_the_order_in_a_list() =>
        Assert.Equal(4, new[] { "abc", "acb", "cba", "bca" }.Select(items =>
        {
            var machine = new ContainerMachine();
            machine.Apply(new CommandContext(1, 1), new Append("l", [.. items.Select(c => Bytes($"{c}"))]).ToBytes());
            return machine.StateHash;
        }).Distinct().Count());

    private static ContainerCommand Command(Random random)
    {
        var (key, value, owner) = (Bytes($"{random.Next(6)}"), Bytes($"{random.Next(99)}"), $"o{random.Next(3)}");
        var place = new ListPlace(random.Next(4), random.Next(2) == 0);
        long? ttl = random.Next(2) == 0 ? 1500 : null;
        return random.Next(13) switch
        {
            0 => new SetValue("v", value, ttl),
            1 => new AddToValue("v", 1),
            2 => new SetKeys("d", [key, value, value, key], ttl),
            3 => new AddKey("d", key, value, ttl),
            4 => new RemoveKey("d", key),
            5 => new Append("l", [key, value]),
            6 => new Replace("l", place, value),
            7 or 8 => new RemoveAt("l", place),
            9 => new AcquireOrWait("k", owner, 2000, 3000),
            10 => new ReleaseOrLeave("k", owner),
            11 when random.Next(5) == 0 => new Clear(random.Next(2) == 0 ? "d" : "l"),
            _ => new Tick("t"),
        };
    }
}
