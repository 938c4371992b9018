using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.Pure.Typed;

/// <summary>What a leader puts into the log of a RaftMachine, and what other versions make of it.</summary>
public sealed class MachineCoreSpecs
{
    private static readonly ReadOnlyMemory<byte> Tick = new MachineEntry(EntryCause.Tick).Write();

    private readonly MachineCore _leader = new Diary(Buggy).Core;
    private readonly List<(CommandContext Context, ReadOnlyMemory<byte> Payload)> _log = [];

    [Fact]
    public void What_has_failed_stays_failed_in_a_version_without_the_bug()
    {
        Commit(new Write("bad"));
        Commit(new Later("bad", 0));
        Commit(new Post("bad"));
        Commit(Result(3, "bad"));
        Commit(new Write("good"));
        var corrected = new Diary().Core;

        var failures = _log.Count(entry => Record.Exception(() => corrected.Apply(entry.Context, entry.Payload))
            is CommandFailedException);

        Assert.Equal((3, "good", true), (failures, TextOf(corrected), corrected.Last.PendingWork.IsEmpty));
    }

    [Fact]
    public void A_node_does_not_fail_a_command_that_has_succeeded_on_its_leader() =>
        Assert.Throws<FormatException>(() => _leader.Apply(new(1, 1), Bytes(new Write("bad"))));

    [Fact]
    public void A_stricter_version_stops_instead_of_losing_a_write()
    {
        var stricter = new Diary(_ => throw new CommandFailedException("no")).Core;
        Commit(new Write("a"));

        var (context, accepted) = _log[0];

        Assert.Throws<InvalidDataException>(() => stricter.Apply(context, accepted));
    }

    [Fact]
    public void An_infinite_delay_is_an_error() => Assert.IsType<ArgumentOutOfRangeException>(
        _leader.Rehearse(new(1, 1), Bytes(new Later("a", -0.001)), isInLog: false).Bug);

    [Fact]
    public void A_rehearsed_command_has_no_effect_if_another_leader_replaces_it()
    {
        _leader.Rehearse(new(1, 1), Bytes(new Write("lost")), isInLog: false);

        _leader.Apply(new(1, 2), Bytes(new Write("won")));

        Assert.Equal("won", TextOf(_leader));
    }

    [Fact]
    public void Timers_fire_once_in_the_order_of_their_times_and_never_early()
    {
        foreach (var (name, seconds) in new[] { ("a", 2), ("b", 1), ("moved", 1), ("moved", 3), ("off", 1) })
            Commit(new Later(name, seconds));
        Commit(new Never("off"));

        for (var i = 0; i < 5; i++)
            Commit(Tick, clockMs: 2999);

        Assert.Equal("b a", TextOf(_leader));
    }

    [Fact]
    public void Only_the_first_result_of_an_effect_is_applied()
    {
        Commit(new Post("letter"));

        Commit(Result(1, "first"));
        Commit(Result(1, "second"));

        Assert.Equal("first", TextOf(_leader));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_order_that_comes_after_the_result_of_its_effect_is_rejected(bool isRetry)
    {
        Commit(new Post("letter"));
        Commit(Result(1, "sent"));

        Assert.Equal(EffectRequestOutcome.NoEffect, Order(isRetry));
    }

    [Fact]
    public void An_effect_that_is_running_can_be_given_up_but_not_retried()
    {
        Commit(new Post("letter"));
        (_leader.Attempts = new()).Set(new(1, 1), new(1, IsRunning: true, null));

        Assert.Equal(
            (EffectRequestOutcome.Running, EffectRequestOutcome.Done), (Order(isRetry: true), Order(isRetry: false)));
        Assert.Empty(_leader.Last.PendingWork.Effects);
    }

    [Fact]
    public void A_snapshot_has_the_timers_and_the_effects()
    {
        Commit(new Post("letter"));
        Commit(new Later("timer", 1));
        using var image = new MemoryStream();
        _leader.Capture().WriteTo(image);

        _leader.Restore(new MemoryStream(image.ToArray()));
        Commit(Result(1, "letter"));
        Commit(Tick, clockMs: 1000);

        Assert.Equal("letter timer", TextOf(_leader));
    }

    [Fact]
    public void A_handler_runs_with_the_invariant_culture()
    {
        var (own, comma, seen) = (CultureInfo.CurrentCulture, (CultureInfo)CultureInfo.InvariantCulture.Clone(), "");
        comma.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = comma;

        new Diary(_ => seen = $"{1.5}").Core.Apply(new(1, 1), Bytes(new Write("")));
        (var after, CultureInfo.CurrentCulture) = ($"{1.5}", own);

        Assert.Equal(("1.5", "1,5"), (seen, after));
    }

    [Fact]
    public void Timers_and_effects_have_a_limit_that_frees_up_again()
    {
        var (work, large) = (PendingWork.Empty, new byte[PendingWork.MaxBytes / 256]);
        for (var i = 1; i <= 256; i++)
            work = work.With(new PendingEffect(new(i, 1), large));

        var full = Assert.Throws<CommandFailedException>(() => work.With(new PendingTimer("a", 0, default)));
        Assert.True(full.IsTemporary);
        Assert.Single(work.WithoutEffect(new(1, 1)).With(new PendingTimer("a", 0, default)).Timers);
    }

    [Fact]
    public void The_idle_time_of_one_leader_does_not_count_after_the_entries_of_another()
    {
        var clock = new IdleClock(new Ledger());

        clock.Heard(term: 2, clockMs: 60_000);

        Assert.Equal((60_000, 0), (clock.MsOf(2), clock.MsOf(3)));
    }

    private static string TextOf(MachineCore machine) => string.Join(' ', (IEnumerable<string>)machine.Last.State);

    private ReadOnlyMemory<byte> Bytes(IAnyRaftCommand command) => _leader.Handlers.WriteCommand(command);

    private ReadOnlyMemory<byte> Result(long index, string text) =>
        new MachineEntry(EntryCause.Effect, Bytes(new Write(text)), Effect: new(index, 1)).Write();

    private EffectRequestOutcome Order(bool isRetry)
    {
        var cause = isRetry ? EntryCause.Tick : EntryCause.Effect;
        Commit(new MachineEntry(cause, Timer: "ana", Effect: new(1, 1)).Write());
        return EffectRequest.OutcomeOf(_leader.Last.Failure is { } reason
            ? new CommandAnswer.Failed(_log.Count, 1, reason)
            : new CommandAnswer.Committed(_log.Count, 1, default));
    }

    private void Commit(IAnyRaftCommand command) => Commit(Bytes(command));

    private void Commit(ReadOnlyMemory<byte> proposed, long clockMs = 0)
    {
        var context = new CommandContext(_log.Count + 1, 1, clockMs);
        var rehearsed = _leader.Rehearse(context, proposed, isInLog: false);
        _log.Add((context, rehearsed.Payload));
        Assert.Equal(rehearsed.Failure, Record.Exception(() => _leader.Apply(context, rehearsed.Payload))?.Message);
    }
}
