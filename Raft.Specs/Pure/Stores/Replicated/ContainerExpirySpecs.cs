using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using static Raft.Actors.Replicated.ContainerCommand;
using static Raft.Specs.Pure.Stores.Replicated.ContainerBytes;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>Entries with a time to live. Only the clock of the commands decides when they expire.</summary>
public sealed class ContainerExpirySpecs
{
    private readonly ContainerMachine _machine = new();
    private long _index;

    [Fact]
    public void An_entry_exists_until_its_time_is_over()
    {
        Apply(100, new SetKeys("d", [A, B], 1000));
        Apply(100, new SetKeys("d", [B, B]));
        Apply(100, new SetValue("v", A, 1000));

        Apply(1099, new Tick("d"));
        Assert.Equal(["a", "b"], Keys());
        Assert.Single(Ask(ContainerOp.GetValue, "v").Blobs);

        Apply(1100, new Tick("d"));
        Assert.Equal(["b"], Keys());
        Assert.Empty(Ask(ContainerOp.GetValue, "v").Blobs);
    }

    [Fact]
    public void A_later_write_starts_the_time_again_or_keeps_the_entry_for_ever()
    {
        Apply(0, new SetKeys("d", [A, A, B, B], 1000));
        Apply(900, new SetKeys("d", [A, B], 1000));
        Apply(900, new SetKeys("d", [B, A]));

        Apply(1899, new Tick("d"));
        Assert.Equal(["a", "b"], Keys());
        Apply(1_000_000_000, new Tick("d"));
        Assert.Equal(["b"], Keys());
    }

    [Fact]
    public void An_expired_key_is_new_when_it_is_added_again_also_before_it_is_removed()
    {
        Apply(0, new SetKeys("d", Many(100), 1000));
        Apply(0, new SetKeys("d", [A, A], 1000));
        Apply(0, new SetKeys("d", [B, B]));
        Assert.False(Apply(999, new AddKey("d", A, B)).WasDone);

        Assert.False(Apply(1000, new RemoveKey("d", A)).WasDone);
        Assert.True(Apply(1000, new AddKey("d", A, B)).WasDone);

        Assert.Equal(["b", "a"], Keys());
        Assert.Equal(["a"], Ask(ContainerOp.PageOfKeys, "d", 1, 100).Blobs.Select(Text));
        Assert.Equal(2, Ask(ContainerOp.Length, "d").Numbers[0]);
    }

    [Fact]
    public void A_name_is_free_when_all_entries_have_expired()
    {
        Apply(0, new SetKeys("c", Many(100), 1000));
        Assert.Equal("c is a dictionary", Apply(999, new SetValue("c", A)).Text);

        Assert.False(Apply(1000, new Clear("c")).WasDone);
        Assert.True(Apply(1000, new SetValue("c", A)).WasDone);
    }

    [Fact]
    public void A_counter_keeps_its_time_to_live()
    {
        Apply(0, new SetValue("v", Bytes("5"), 1000));
        Apply(999, new AddToValue("v", 1));

        Assert.Equal("1", Text(Apply(1000, new AddToValue("v", 1)).Blobs[0]));
    }

    [Fact]
    public void Later_commands_remove_the_expired_entries_a_few_each()
    {
        var empty = ImageOf(_machine).Length;
        Apply(0, new SetKeys("d", Many(1000), 1000));
        var full = ImageOf(_machine).Length;

        Apply(1000, new Tick("x"));
        Assert.InRange(ImageOf(_machine).Length, full * 9 / 10, full - 1);
        for (var i = 0; i < 100; i++)
            Apply(1000, new Tick("x"));

        Assert.Equal((0, empty), (_machine.Count, ImageOf(_machine).Length));
    }

    [Fact]
    public void The_state_does_not_grow_while_entries_come_and_expire()
    {
        for (var i = 0; i < 100; i++)
            Apply(i * 1000, new SetKeys($"d{i}", Many(500), 1000));

        Assert.InRange(_machine.Count, 1, 3);
    }

    [Fact]
    public void Expired_containers_free_their_places()
    {
        Apply(0, new SetKeys("d", Many(100), 1000));
        for (var i = 1; i < ContainerLimits.MaxContainers; i++)
            Apply(0, new SetValue($"v{i}", A));

        Assert.Equal(ContainerOp.Refused, Apply(999, new SetValue("more", A)).Op);
        Assert.True(Apply(1000, new SetValue("more", A)).WasDone);
        Assert.Equal(ContainerLimits.MaxContainers, _machine.Count);
    }

    /// <summary>A node that starts from a snapshot removes the same entries at the same commands.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_snapshot_brings_the_times_back(int seed)
    {
        var random = new Random(seed);
        var other = new ContainerMachine();
        for (var i = 0; i < 2000; i++)
        {
            var name = $"{random.Next(5)}";
            var key = Bytes($"{random.Next(50)}");
            long? live = random.Next(3) == 0 ? null : random.Next(10, 5000);
            ContainerCommand command = random.Next(8) switch
            {
                0 => new SetValue($"v{name}", key, live),
                1 => new RemoveKey(name, key),
                2 => new AddKey(name, key, key, live),
                3 => new SetKeys(name, Many(random.Next(60)), live),
                _ => new SetKeys(name, [key, key], live),
            };
            if (i % 100 == 0)
                other.Restore(new MemoryStream(ImageOf(_machine)));

            var answer = Apply(i * 20, command);

            Assert.Equal(answer.ToBytes(), other.Apply(new CommandContext(_index, 1, i * 20), command.ToBytes()));
            Assert.Equal(ImageOf(_machine), ImageOf(other));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    [InlineData(315_360_000_001)]
    public void A_time_to_live_that_is_too_short_or_too_long_is_refused(long ms)
    {
        Assert.Equal("a time to live is from 10 ms to 3650 days", Apply(0, new SetKeys("d", [A, A], ms)).Text);
        Assert.Equal(ContainerOp.Refused, Apply(0, new AddKey("d", A, A, ms)).Op);
        Assert.Equal(ContainerOp.Refused, Apply(0, new SetValue("v", A, ms)).Op);
        Assert.Equal(0, _machine.Count);
    }

    [Fact]
    public void An_answer_says_when_the_next_entry_in_it_expires()
    {
        Apply(0, new SetKeys("d", [A, A], 1000));
        Apply(0, new SetKeys("d", [B, B], 3000));
        var getB = new ContainerFrame(ContainerOp.GetKey, "d", [], [B]);

        Assert.Equal(1000, Ask(ContainerOp.Length, "d").UntilMs);
        Assert.Equal(3000, Ask(getB).UntilMs);
        Apply(1000, new Tick("d"));
        Assert.Equal(3000, Ask(ContainerOp.PageOfKeys, "d", 0, 10).UntilMs);
        Apply(1000, new SetKeys("d", [B, B]));
        Assert.Null(Ask(getB).UntilMs);
    }

    [Fact]
    public void A_client_trusts_an_answer_while_no_clock_can_have_reached_its_end()
    {
        var known = new ClusterTime(5000, TimeSpan.FromSeconds(100), 0.1);

        Assert.True(known.IsBefore(6101, TimeSpan.FromSeconds(101)));
        Assert.False(known.IsBefore(6100, TimeSpan.FromSeconds(101)));
    }

    private static readonly ReadOnlyMemory<byte> A = Bytes("a");
    private static readonly ReadOnlyMemory<byte> B = Bytes("b");

    private static IReadOnlyList<ReadOnlyMemory<byte>> Many(int keys) =>
        [.. Enumerable.Range(0, keys).SelectMany(i => new[] { Bytes($"key {i}"), A })];

    private IEnumerable<string> Keys() => Ask(ContainerOp.PageOfKeys, "d", 0, 100).Blobs.Select(Text);

    private ContainerFrame Apply(long clockMs, ContainerCommand command) =>
        ContainerFrame.Read(_machine.Apply(new CommandContext(++_index, 1, clockMs), command.ToBytes()), out _)!;

    private ContainerFrame Ask(ContainerOp op, string name, params long[] numbers) =>
        Ask(new ContainerFrame(op, name, numbers, []));

    private ContainerFrame Ask(ContainerFrame query) =>
        ContainerFrame.Read(_machine.Query(query.ToBytes()), out _)!;
}
