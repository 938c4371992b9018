using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>A timer from before a property runs with its default, unless that would replace a stored value.</summary>
public sealed class OlderTimerSpecs : JobBench
{
    private const string Line = "AcceptDefault(\"command:expire.Reason\")";

    private RaftTable<int, Booking> _bookings = null!;

    public OlderTimerSpecs() => Deploy<OldBooking>((release, bookings) =>
    {
        release.On((OldBook _) => true);
        release.Does((OldExpire _) => bookings.Set(1, new(IsOpen: false)));
        release.Does((Archive _) => { });
    });

    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public void It_fills_in_a_value_that_nobody_has_set(string? unset)
    {
        Do(() => Machine.Later(new OldExpire()));
        DeployNew(new(true, unset));

        Tick();

        Assert.Equal(new(false, "timeout"), Read(() => _bookings[1]));
    }

    [Fact]
    public void It_replaces_a_stored_value_only_in_a_release_that_has_accepted_its_default()
    {
        Do(() => Machine.Later(new OldExpire()));
        DeployNew(new(true, "on hold"));

        Assert.Contains(Line, Record.Exception(Tick).Message);
        Assert.Equal(new(true, "on hold"), Read(() => _bookings[1]));
        DeployNew(new(true, "on hold"), accepts: "command:expire.Reason");
        Tick();

        Assert.Equal(new(false, "timeout"), Read(() => _bookings[1]));
    }

    [Fact]
    public void A_timer_that_restarts_itself_runs_on_and_still_lacks_the_property()
    {
        Do(() => Machine.Later(new OldExpire(Rounds: 2)));
        DeployNew(new(true, "on hold"));

        Tick();
        Tick();

        Assert.Contains("would erase the stored value of items.Reason", Record.Exception(Tick).Message);
    }

    [Fact]
    public void It_does_not_pass_its_default_on_under_another_name()
    {
        Do(() => Machine.Later(new OldExpire()));
        DeployNew(new(true), then: expire => new Archive(expire.Reason.ToUpperInvariant()));

        Assert.Contains("the timer that it starts could erase", Record.Exception(Tick).Message);
    }

    [Fact]
    public void An_old_client_can_start_timers_that_get_nothing_from_what_it_lacks()
    {
        DeployNew(new(true), starts: book => book.Note == "none" ? new Archive("old") : null);

        Assert.True(Send(new OldBook()));
        Assert.Equal(1, Pending.TimerCount);
    }

    [Fact]
    public void It_cannot_start_one_with_the_default_even_if_its_handler_rejects_all_other_values()
    {
        Func<Book, IRaftCommand?>[] handlers =
        [
            book => new Expire(Reason: book.Note),
            book => new Archive($"{book.Note.Length}"),
            book => book.Note == "none" ? new Archive(book.Note) : throw new CommandFailedException("no such note"),
        ];
        foreach (var starts in handlers)
        {
            DeployNew(new(true), starts: starts);
            Assert.Contains("the timer that it starts could erase", NeedsUpgrade(() => Send(new OldBook())));
            DeployNew(new(true), starts: starts, accepts: "command:book.Note");
            Assert.True(Send(new OldBook()));
        }
    }

    [Theory]
    [InlineData("command:expire.Reasn")]
    [InlineData("command:expire")]
    [InlineData("items.Reason")]
    public void A_line_that_names_no_default_of_a_command_is_refused(string path) => Assert.Contains(
        "names no property of a command that has a default",
        Record.Exception(() => DeployNew(new(true), accepts: path)).Message);

    private void DeployNew(
        Booking row, string? accepts = null, Func<Book, IRaftCommand?>? starts = null,
        Func<Expire, IRaftCommand>? then = null)
    {
        _bookings = Deploy<Booking>((release, bookings) =>
        {
            if (accepts is not null)
                release.Accepts(accepts);
            release.On((Book book) =>
            {
                if (starts!(book) is { } timer)
                    release.Later(timer);
                return true;
            });
            release.Does((Expire expire) =>
            {
                if (expire.Rounds > 0 || then is not null)
                    release.Later(then?.Invoke(expire) ?? expire with { Rounds = expire.Rounds - 1 });
                else
                    bookings.Set(1, new(IsOpen: false, expire.Reason));
            });
            release.Does((Archive _) => { });
        });
        Load(_bookings, 1, _ => row);
    }

    private sealed record OldBooking(bool IsOpen);

    private sealed record Booking(bool IsOpen, string? Reason = "");

    [RaftType("book")]
    private sealed record OldBook : IRaftCommand<bool>;

    [RaftType("book")]
    private sealed record Book(string Note = "none") : IRaftCommand<bool>;

    [RaftType("expire")]
    private sealed record OldExpire(int Rounds = 0) : IRaftCommand;

    [RaftType("expire")]
    private sealed record Expire(int Rounds = 0, string Reason = "timeout") : IRaftCommand;

    [RaftType("archive")]
    private sealed record Archive(string Label) : IRaftCommand;
}
