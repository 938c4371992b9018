using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The stored sessions after each entry.</summary>
public sealed class SessionsSpecs
{
    private readonly Sessions _sessions = new();

    [Fact]
    public void A_command_that_arrives_twice_is_applied_once_and_answered_with_its_first_answer()
    {
        Open(1);
        Assert.Null(_sessions.Find(Command(1, 1)));
        Keep(Command(1, 1), index: 2);

        var again = Assert.IsType<CommandAnswer.Committed>(_sessions.Find(Command(1, 1)));

        Assert.Equal(2, again.Index);
    }

    [Fact]
    public void The_sequence_numbers_of_two_sessions_are_independent()
    {
        Open(1);
        Open(2);
        Keep(Command(1, 1), index: 3);

        Assert.Null(_sessions.Find(Command(2, 1)));
    }

    [Fact]
    public void A_command_that_arrives_late_is_applied_if_it_was_not_acknowledged()
    {
        Open(1);
        Keep(Command(1, 2), index: 2);

        Assert.Null(_sessions.Find(Command(1, 1)));
    }

    [Fact]
    public void An_acknowledged_answer_is_removed_and_its_command_is_refused()
    {
        Open(1);
        Keep(Command(1, 1), index: 2);

        Assert.Null(_sessions.Find(Command(1, 2, acknowledged: 2)));

        Assert.IsType<CommandAnswer.Forgotten>(_sessions.Find(Command(1, 1)));
    }

    [Fact]
    public void A_session_drops_the_answers_that_the_client_acknowledged()
    {
        Open(1);
        Assert.Null(_sessions.Find(Command(1, 5, acknowledged: 5)));

        Assert.IsType<CommandAnswer.Forgotten>(_sessions.Find(Command(1, 3, acknowledged: 1)));
    }

    [Fact]
    public void A_session_expires_by_the_cluster_clock()
    {
        Open(1, idleLimitMs: 1000);
        Assert.Null(_sessions.Find(Command(1, 1, clockMs: 1000)));
        Assert.Null(_sessions.Find(Command(1, 2, clockMs: 2000)));

        Assert.IsType<CommandAnswer.NoSession>(_sessions.Find(Command(1, 3, clockMs: 3001)));
        Assert.Equal(0, _sessions.Count);
    }

    [Fact]
    public void A_session_that_expires_later_does_not_keep_an_earlier_one_alive()
    {
        Open(1, idleLimitMs: 1_000_000);
        Open(2, idleLimitMs: 1000);

        Assert.IsType<CommandAnswer.NoSession>(_sessions.Find(Command(2, 1, clockMs: 5000)));
    }

    [Fact]
    public void A_session_over_the_limit_ends_the_one_that_was_idle_longest()
    {
        for (var id = 1; id <= Sessions.MaxSessions; id++)
            Open(id);
        _sessions.Find(Command(1, 1));

        Open(Sessions.MaxSessions + 1);

        Assert.Null(_sessions.Find(Command(1, 1)));
        Assert.IsType<CommandAnswer.NoSession>(_sessions.Find(Command(2, 1)));
        Assert.Equal(Sessions.MaxSessions, _sessions.Count);
    }

    [Fact]
    public void The_answers_of_all_sessions_have_a_limit_in_bytes_and_the_oldest_are_removed_first()
    {
        Open(1);
        Open(2);
        var result = new byte[1 << 20];
        Keep(Command(1, 1), index: 3, result);
        for (var sequence = 1; sequence <= Sessions.MaxAnswerBytes >> 20; sequence++)
            Keep(Command(2, sequence), index: sequence + 3, result);

        Assert.IsType<CommandAnswer.Forgotten>(_sessions.Find(Command(1, 1)));
        Assert.IsType<CommandAnswer.Forgotten>(_sessions.Find(Command(2, 1)));
        Assert.IsType<CommandAnswer.Committed>(_sessions.Find(Command(2, 2)));
    }

    /// <summary>No higher number can follow, so its answer could never be removed.</summary>
    [Fact]
    public void The_highest_number_of_a_command_is_refused()
    {
        Open(1);

        Assert.IsType<CommandAnswer.Refused>(_sessions.Find(Command(1, long.MaxValue)));
        Assert.Null(_sessions.Find(Command(1, long.MaxValue - 1)));
    }

    [Fact]
    public void A_copy_removes_the_same_answers_as_its_original()
    {
        Open(1);
        Open(2);
        var result = new byte[1 << 20];
        for (var sequence = 1; sequence <= 4; sequence++)
        {
            Keep(Command(1, sequence), index: 10 * sequence, result);
            Keep(Command(2, sequence), index: 10 * sequence + 1, result);
        }

        _sessions.Find(Command(1, 9, acknowledged: 2));
        var copy = Sessions.ReadFrom(new BinaryReader(new MemoryStream(Bytes(_sessions))));
        foreach (var sessions in new[] { _sessions, copy })
        {
            for (var sequence = 5; sequence <= 7; sequence++)
                sessions.Store(Command(2, sequence), new CommandAnswer.Committed(90 + sequence, 1, result));
        }

        Assert.Equal(Bytes(_sessions), Bytes(copy));
    }

    [Fact]
    public void A_snapshot_is_read_back_as_written()
    {
        Open(1, idleLimitMs: 1000);
        Open(2);
        Keep(Command(1, 1), index: 3, result: [1, 2, 3]);
        _sessions.Find(Command(2, 9, acknowledged: 9));

        var copy = Sessions.ReadFrom(new BinaryReader(new MemoryStream(Bytes(_sessions))));

        var answer = Assert.IsType<CommandAnswer.Committed>(copy.Find(Command(1, 1)));
        Assert.Equal(new byte[] { 1, 2, 3 }, answer.Result.ToArray());
        Assert.IsType<CommandAnswer.Forgotten>(copy.Find(Command(2, 8)));
        Assert.IsType<CommandAnswer.NoSession>(copy.Find(Command(1, 2, clockMs: 1001)));
    }

    [Fact]
    public void The_same_history_and_its_copy_give_the_same_bytes()
    {
        Open(1);
        Open(2);
        Keep(Command(2, 1), index: 3);
        Keep(Command(1, 1), index: 4);

        var bytes = Bytes(_sessions);

        Assert.Equal(bytes, Bytes(Sessions.ReadFrom(new BinaryReader(new MemoryStream(bytes)))));
    }

    private static byte[] Bytes(Sessions sessions)
    {
        using var stream = new MemoryStream();
        using (var writer = new BinaryWriter(stream))
            sessions.WriteTo(writer);
        return stream.ToArray();
    }

    private static LogEntry Command(long session, long sequence, long acknowledged = 1, long clockMs = 0) => new()
    {
        Index = 1_000_000,
        Term = 1,
        Kind = EntryKind.Command,
        Session = session,
        Sequence = sequence,
        Acknowledged = acknowledged,
        ClockMs = clockMs,
    };

    private void Open(long id, long idleLimitMs = long.MaxValue / 2) => _sessions.Open(new LogEntry
    {
        Index = id,
        Term = 1,
        Kind = EntryKind.OpenSession,
        Payload = Sessions.OpeningPayload(TimeSpan.FromMilliseconds(Math.Min(idleLimitMs, 1L << 40))),
    }, id);

    private void Keep(LogEntry command, long index, byte[]? result = null)
    {
        _sessions.Find(command);
        _sessions.Store(command, new CommandAnswer.Committed(index, 1, result));
    }
}
