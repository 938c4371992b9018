using Raft.Actors.Machines;
using static Raft.Specs.Pure.Typed.Parcels;

namespace Raft.Specs.Pure.Typed;

/// <summary>A machine hears of a timer or an effect that has failed, and else the operator does.</summary>
public sealed class FailureHandlerSpecs
{
    public static TheoryData<string> Kinds => [.. Enum.GetNames<FailureKind>()];

    [Theory]
    [InlineData("Timer", "box: it is bad")]
    [InlineData("Result", "g-1-1: it is bad")]
    [InlineData("GivenUp", "g-1-1: ana has given it up")]
    public void The_command_of_a_handler_is_in_the_entry_so_a_release_without_the_handler_applies_it(
        string kind, string mark)
    {
        var leader = Fail(kind, failure => new Mark($"{failure.Name}: {failure.Reason}"));

        Assert.All([leader.Core, leader.Replay(new Parcels())], machine =>
            Assert.Equal((mark, true), ((string)machine.Last.State, machine.Last.PendingWork.IsEmpty)));
    }

    [Theory]
    [InlineData("Timer", "The command 'mark' of the timer 'box' has failed at entry 2: it is bad")]
    [InlineData("Result", "The result 'mark' of the effect g-1-1 has failed at entry 2: it is bad")]
    [InlineData("GivenUp", "The effect 'book' g-1-1 was dropped at entry 2: ana has given it up")]
    public void A_failure_without_a_handler_is_listed_and_stays_so_in_a_release_with_one(string kind, string text)
    {
        var later = Fail(kind, null).Replay(new Parcels(_ => new Mark("handled")));

        var restored = LeadingMachine.Copy(later, new Parcels()).Last;

        Assert.Equal((text, ""), ($"{Assert.Single(restored.PendingWork.Failures.Latest)}", (string)restored.State));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_handler_that_returns_nothing_has_handled_the_failure(string kind) =>
        Assert.True(Fail(kind, _ => null).Core.Last.PendingWork.IsEmpty);

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_failure_is_listed_with_both_reasons_if_its_handler_or_that_command_fails_too(string kind)
    {
        Assert.EndsWith("Then the command 'mark' failed too: it is bad", ReasonOf(_ => new Mark("bad")));
        Assert.EndsWith("Then its handler threw FormatException: bug", ReasonOf(_ => throw new FormatException("bug")));
        Assert.EndsWith("larger than raft.max-command-size", ReasonOf(_ => new Mark(new string('x', 1000))));

        string ReasonOf(Func<RaftFailure, IAnyRaftCommand?> handler)
        {
            var work = Fail(kind, handler).Replay(new Parcels()).Last.PendingWork;
            Assert.Equal((0, 0), (work.TimerCount, work.Effects.Count));
            return Assert.Single(work.Failures.Latest).Reason;
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_timer_or_an_effect_stays_while_a_member_does_not_know_the_command_of_its_handler(string kind)
    {
        var last = Fail(kind, _ => new Lost(), knownLevel: 1001).Replay(new Parcels()).Last;

        Assert.Equal(
            (1, 0), (last.PendingWork.TimerCount + last.PendingWork.Effects.Count, last.PendingWork.Failures.Count));
        Assert.EndsWith("needs an upgrade of all members", last.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void The_command_of_a_handler_can_emit_the_effect_again() => Assert.Equal(
        new EffectId(2, 1),
        Assert.Single(Fail("GivenUp", _ => new Ship("box")).Replay(new Parcels()).Last.PendingWork.Effects).Id);

    [Fact]
    public void The_failed_command_of_a_client_reaches_no_handler_and_no_list()
    {
        var leader = new LeadingMachine(new Parcels(_ => new Mark("handled")));

        Assert.Equal("it is bad", leader.Commit(new Mark("bad")).Failure);
        Assert.True(leader.Core.Last.PendingWork.IsEmpty);
    }

    [Fact]
    public void Before_the_level_a_failed_timer_has_the_entry_of_earlier_versions()
    {
        var leader = new LeadingMachine(new Parcels()) { Records = false };
        leader.Commit(new Watch("box"));

        var entry = leader.Commit(LeadingMachine.Tick).Payload;

        var expected = new MachineEntry(EntryCause.Timer, TypedBytes.Failure("it is bad"), "box").Write();
        Assert.Equal(expected.ToArray(), entry.ToArray());
    }

    [Fact]
    public void The_list_keeps_the_latest_failures_and_an_operator_dismisses_only_those_up_to_an_entry()
    {
        var leader = new LeadingMachine(new Parcels());
        for (var i = 0; i < 150; i++)
        {
            leader.Commit(new Watch($"{i}"));
            leader.Commit(LeadingMachine.Tick);
        }

        var all = leader.Core.Last.PendingWork.Failures;
        var answer = leader.Commit(AdminRequests.Dismiss("ana", all.Latest[^2].Index));

        Assert.Equal((150, 100, "50"), (all.Count, all.Latest.Count, all.Latest[0].Name));
        Assert.Equal(149, AdminRequests.AmountIn(new(1, 1, answer.Result)));
        Assert.Equal("149", Assert.Single(leader.Replay(new Parcels()).Last.PendingWork.Failures.Latest).Name);
    }

    private static LeadingMachine Fail(
        string kind, Func<RaftFailure, IAnyRaftCommand?>? handler, int knownLevel = int.MaxValue)
    {
        var leader = new LeadingMachine(new Parcels(handler)) { KnownLevel = knownLevel, Core = { Group = "g" } };
        var end = new MachineEntry(EntryCause.Effect, Effect: new(1, 1));
        leader.Commit(kind == "Timer" ? new Watch("box") : new Ship("box"));
        leader.Commit(kind switch
        {
            "Timer" => LeadingMachine.Tick,
            "Result" => (end with { Command = leader.Bytes(new Mark("bad")) }).Write(),
            _ => (end with { Timer = "ana" }).Write(),
        });
        return leader;
    }
}
