using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The sequence numbers of a gateway's commands.</summary>
public sealed class SessionNumbersSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly ClientCommand Command = new(new byte[] { 1 });

    private readonly SessionNumbers _numbers = new();

    [Fact]
    public void Numbers_count_up_from_one_in_each_session()
    {
        Open(5);
        Assert.Equal((5, 1), Take());
        Assert.Equal((5, 2), Take());

        Open(9);
        Assert.Equal((9, 1), Take());
    }

    [Fact]
    public void A_command_that_is_sent_again_keeps_its_number_and_carries_the_latest_acknowledged_number()
    {
        Open(5);
        _numbers.Number(Command);
        var second = _numbers.Number(Command);
        _numbers.Answered(5, 1);

        Assert.Equal(second with { Acknowledged = 2 }, _numbers.Number(second));

        Open(9);
        Assert.Equal(second, _numbers.Number(second));
    }

    [Fact]
    public void Only_answers_without_a_gap_are_acknowledged()
    {
        Open(5);
        _numbers.Answered(5, 2);
        _numbers.Answered(5, 3);
        Assert.Equal(1, _numbers.Acknowledged);

        _numbers.Answered(5, 1);
        Assert.Equal(4, _numbers.Acknowledged);
    }

    [Fact]
    public void An_answer_from_an_earlier_session_acknowledges_nothing()
    {
        Open(5);
        Open(9);

        _numbers.Answered(5, 1);

        Assert.Equal(1, _numbers.Acknowledged);
    }

    [Fact]
    public void A_session_is_not_open_while_it_is_being_opened()
    {
        Assert.False(_numbers.IsOpen);
        _numbers.BeginOpening();
        Assert.True(_numbers.IsOpening);
        _numbers.Opened(5, TimeSpan.Zero);
        Assert.True(_numbers.IsOpen);

        _numbers.BeginOpening();
        Assert.False(_numbers.IsOpen);
    }

    [Fact]
    public void A_session_that_the_group_removed_is_no_longer_used()
    {
        Open(5);

        _numbers.Lost(4);
        Assert.True(_numbers.IsOpen);

        _numbers.Lost(5);
        Assert.False(_numbers.IsOpen);
        Assert.True(_numbers.IsOver(TimeSpan.Zero, Second));
    }

    [Fact]
    public void A_session_expires_when_the_group_has_applied_no_command_in_it_for_too_long()
    {
        Open(5);
        _numbers.Used(5, 3 * Second);

        Assert.False(_numbers.IsOver(12 * Second, 10 * Second));
        Assert.True(_numbers.IsOver(13 * Second, 10 * Second));
    }

    /// <summary>
    /// The group may delete the answer of a number only after the client does not need it. Otherwise it would refuse an
    /// applied command.
    /// </summary>
    [Fact]
    public void A_session_ends_before_the_group_removes_a_needed_answer()
    {
        Open(5);
        Take();                                 // has no answer
        for (var i = 2; i <= SessionNumbers.MaxInUse; i++)
            _numbers.Answered(5, Take().Sequence);

        Assert.False(_numbers.IsOver(TimeSpan.Zero, Second));
        Take();
        Assert.True(_numbers.IsOver(TimeSpan.Zero, Second));
        Assert.True(SessionNumbers.MaxInUse * (long)Sessions.AnswerOverhead < Sessions.MaxAnswerBytes);
    }

    private (long Session, long Sequence) Take()
    {
        var command = _numbers.Number(Command);
        return (command.Session, command.Sequence);
    }

    private void Open(long id)
    {
        _numbers.BeginOpening();
        _numbers.Opened(id, TimeSpan.Zero);
    }
}
