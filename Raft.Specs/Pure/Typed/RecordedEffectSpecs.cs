using Raft.Actors.Machines;
using static Raft.Specs.Pure.Typed.Till;

namespace Raft.Specs.Pure.Typed;

/// <summary>The log decides which effects exist, whatever a node's own handler emits.</summary>
public sealed class RecordedEffectSpecs
{
    [Theory]
    [InlineData("c", "mc")]
    [InlineData("mc", "cm")]
    [InlineData("c", "")]
    [InlineData("", "m")]
    public void Another_release_has_the_effects_of_the_leader_and_says_so(string first, string second)
    {
        var leader = new LeadingMachine(new Till(first));
        leader.Commit(new Buy("ana"));

        var (same, other) = (leader.Replay(new Till(first)), leader.Replay(new Till(second)));

        Assert.Equal(EffectsOf(leader.Core), EffectsOf(other));
        Assert.Equal(leader.Core.Last.PendingWork.Outline, other.Last.PendingWork.Outline);
        Assert.Null(same.Last.Disagreement);
        Assert.Contains("Only the leader's effects run", other.Last.Disagreement, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_leader_rehearses_the_end_of_its_log_with_the_recorded_effects()
    {
        var (old, next) = (new LeadingMachine(new Till("")), new LeadingMachine(new Till("m")));
        old.Commit(new Buy("ana"));
        var (context, payload) = old.Log[0];

        next.Core.Rehearse(context, payload, isInLog: true, next);
        next.Core.Apply(context, payload);

        Assert.Empty(EffectsOf(next.Core));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("c", false)]
    public void An_entry_is_only_its_command_without_effects_and_before_the_level(string emits, bool records)
    {
        var leader = new LeadingMachine(new Till(emits)) { Records = records };

        var entry = leader.Commit(new Buy("ana")).Payload;

        Assert.Equal(TypedBytes.Succeeded(leader.Bytes(new Buy("ana"))).ToArray(), entry.ToArray());
        Assert.Equal(emits.Length, EffectsOf(leader.Replay(new Till(emits))).Count);
    }

    [Theory]
    [InlineData(400, 1000)]
    [InlineData(1000, 100)]
    public void Effects_that_do_not_fit_are_kept_if_their_checksum_matches(int maxCommandBytes, int spareBytes)
    {
        var leader = new LeadingMachine(new Till("cm")) { MaxCommandBytes = maxCommandBytes, SpareBytes = spareBytes };

        var entry = leader.Commit(new Buy(new string('a', 200))).Payload;

        Assert.InRange(entry.Length, 200, 260);
        Assert.Equal(EffectsOf(leader.Core), EffectsOf(leader.Replay(new Till("cm"))));
    }

    [Theory]
    [InlineData("mc")]
    [InlineData("cmm")]
    [InlineData("")]
    public void A_node_with_another_checksum_keeps_unknown_effects_until_their_results(string emits)
    {
        var leader = new LeadingMachine(new Till("cm")) { SpareBytes = 0 };
        leader.Commit(new Buy("ana"));

        var replayed = leader.Replay(new Till(emits));
        var pending = replayed.Last.PendingWork;
        Assert.Throws<UnrestorableStateException>(() => replayed.Capture().WriteTo(Stream.Null));
        foreach (var effect in pending.Effects)
            leader.Commit(new MachineEntry(EntryCause.Effect, Effect: effect.Id).Write());

        Assert.Equal((2, 2), (pending.Unknown, pending.Effects.Count));
        Assert.Equal((0, 0), (leader.Replay(new Till(emits)).Last.PendingWork.Unknown, EffectsOf(leader.Core).Count));
    }

    [Fact]
    public void A_client_cannot_record_an_effect_or_a_failure()
    {
        var (donor, leader) = (new LeadingMachine(new Till("c")), new LeadingMachine(new Till("")));
        var forged = MachineEntry.Read(donor.Commit(new Buy("ana")).Payload);

        leader.Commit((forged with { Unhandled = new(1, FailureKind.Timer, "a", "b", "c") }).Write());

        Assert.True(leader.Replay(new Till("")).Last.PendingWork.IsEmpty);
    }

    [Theory]
    [InlineData("c", "a", 9, true)]
    [InlineData("c", "b", 1, false)]
    [InlineData("m", "a", 1, false)]
    public void The_hash_has_effects_and_timers_but_no_times_and_only_from_the_level_on(
        string emits, string text, int hours, bool isEqual)
    {
        var leader = new LeadingMachine(new Till("c", timer: ("a", 1))) { Records = false };
        leader.Commit(new Buy("ana"));
        IImmutableMachine[] both = [new Till("c", timer: ("a", 1)), new Till(emits, timer: (text, hours))];
        var cores = both.Select(leader.Replay).ToList();

        Assert.Single(both.Select(HashOf).Distinct());
        cores.ForEach(core => core.Records = true);
        Assert.Equal(isEqual ? 1 : 2, both.Select(HashOf).Distinct().Count());

        static ulong HashOf(IStateMachine machine) => machine.Abilities.Immutable!.CaptureHash()().Hash;
    }

    [Fact]
    public void Any_entry_reads_back_and_a_damaged_one_is_read_without_an_exception()
    {
        var random = new Random(79);
        for (var round = 0; round < 2000; round++)
        {
            var cause = random.GetItems(Enum.GetValues<EntryCause>(), 1)[0];
            var written = (new MachineEntry(cause, TypedBytes.Failure("no"), "name", new(random.Next(), 1))
            {
                Stamp = random.Next(2) == 0 ? null : new(random.Next(), new byte[random.Next(17)]),
                Effects = new byte[random.Next(3)],
                Unhandled = random.Next(2) == 0 ? null : new(random.Next(), (FailureKind)random.Next(3), "a", "é", ""),
            }).Write().ToArray();

            var read = MachineEntry.Read(written);
            Assert.Equal(cause, read.Cause);
            Assert.Equal(written, read.Write().ToArray());
            written[random.Next(written.Length)] = (byte)random.Next(256);
            Assert.True(Enum.IsDefined(MachineEntry.Read(written.AsMemory(0, random.Next(written.Length + 1))).Cause));
        }
    }

    private static List<string> EffectsOf(MachineCore machine) =>
        [.. machine.Last.PendingWork.Effects.Select(one => $"{one.Id} {Convert.ToHexString(one.Effect.Span)}")];
}
