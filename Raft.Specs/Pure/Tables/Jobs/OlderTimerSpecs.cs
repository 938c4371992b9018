using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>No timer or effect replaces a stored value by a default that nobody has chosen or accepted.</summary>
public sealed class OlderTimerSpecs : JobBench
{
    private const string Line = "AcceptDefault(\"command:expire.Reason\")";

    private RaftTable<int, Booking> _bookings = null!;

    public OlderTimerSpecs() => DeployOld();

    [Fact]
    public void A_release_that_gives_pending_timers_a_default_must_accept_it()
    {
        Do(() => Machine.Later(new OldExpire()));
        Deploy<Booking>((release, _) => DeclareNew(release));

        Assert.EndsWith(Line + ";", Engine.Mismatch);
        Assert.Contains(Line, Fails(() => Commit(Engine.Declaration)));
        DeployNew(new(true, "on hold"), accepts: "command:expire.Reason");
        Tick();

        Assert.Equal(new(false, "timeout"), Read(() => _bookings[1]));
    }

    [Theory]
    [InlineData("on hold")]
    [InlineData("")]
    [InlineData(null)]
    public void A_timer_that_the_old_release_starts_after_that_check_waits_instead_of_replacing_a_value(string? stored)
    {
        StartLate(new OldExpire());
        DeployNew(new(true, stored));

        Assert.Contains(Line, Record.Exception(Tick).Message);
        Assert.Equal(new(true, stored), Read(() => _bookings[1]));
    }

    [Fact]
    public void It_also_waits_instead_of_passing_the_default_on_to_another_timer()
    {
        StartLate(new OldExpire(Rounds: 2));
        DeployNew(new(true));

        Assert.Contains("the timer or effect that it starts could erase", Record.Exception(Tick).Message);
    }

    [Fact]
    public void Or_to_the_handler_of_its_failure()
    {
        StartLate(new OldExpire(Rounds: -1));
        Deploy<Booking>((release, _) =>
        {
            DeclareNew(release);
            release.Recovers(() => new Archive());
        });

        Assert.Contains("the handler of its failure could erase", Record.Exception(Tick).Message);
        Assert.Equal(1, Pending.TimerCount);
    }

    /// <summary>The old release goes on emitting it during the rollout.</summary>
    [Fact]
    public void A_new_property_of_an_effect_must_be_accepted_even_if_none_is_pending()
    {
        Deploy<OldBooking>((release, _) => release.Runs((NewNotify _) => { }));
        Assert.EndsWith("AcceptDefault(\"effect:notify.Tier\");", Engine.Mismatch);

        Deploy<OldBooking>((release, _) =>
        {
            release.Runs((NewNotify _) => { });
            release.Accepts("effect:notify.Tier");
        });
        Assert.Equal(TableFit.Fits, Engine.Fit);
    }

    [Fact]
    public void An_effect_waits_after_the_rollback_of_a_release_that_had_given_its_property_up()
    {
        Deploy<OldBooking>((release, _) =>
        {
            release.Runs((NewNotify _) => { });
            release.Accepts("effect:notify.Tier");
        });
        DeployOld();
        Do(() => Machine.Emits(new Notify("booked")));
        Deploy<OldBooking>((release, _) => release.Runs((NewNotify _) => { }));

        var stored = Engine.Active.Handlers.Stored!;
        var read = stored.Read(MessageKind.Effect, Pending.Effects[0].Effect, typeof(NewNotify));

        Assert.Contains("AcceptDefault(\"effect:notify.Tier\")", read.Problem);
    }

    /// <summary>No trial could prove that a value, a delay or a name is independent of the default.</summary>
    [Fact]
    public void An_old_client_starts_a_timer_or_an_effect_only_if_the_release_accepts_the_default()
    {
        Action<Book>[] handlers =
        [
            book => Machine.Later(new Archive(book.Label is "de" or "fr" ? book.Label : "en")),
            book => Machine.Later(new Archive(), seconds: book.Label.Length),
            book => Machine.Emits(new Notify(book.Label)),
        ];
        foreach (var starts in handlers)
        {
            DeployNew(new(true), starts: starts);
            Assert.Contains("the timer or effect that it starts could erase", NeedsUpgrade(() => Send(new OldBook())));
            DeployNew(new(true), starts: starts, accepts: "command:book.Label");
            Assert.True(Send(new OldBook()));
        }
    }

    [Fact]
    public void Neither_does_it_remove_a_row_directly_or_by_a_job()
    {
        foreach (var removes in new Action<Book>[] { _ => _bookings.Remove(1), _ => Machine.Removes(_bookings, 1) })
        {
            DeployNew(new(true), starts: removes);

            Assert.Contains("AcceptDefault(\"command:book.Label\")", NeedsUpgrade(() => Send(new OldBook())));
            Assert.Equal((1, false), (Read(() => _bookings.Count), Engine.HasChore(ClockMs)));
        }
    }

    [Theory]
    [InlineData("command:expire.Reasn")]
    [InlineData("command:expire")]
    [InlineData("items.Reason")]
    public void A_line_that_names_no_default_of_a_command_is_refused(string path) => Assert.Contains(
        "names no default in a command or an effect",
        Record.Exception(() => DeployNew(new(true), accepts: path)).Message);

    /// <summary>Starts a timer in a rollback, when the catalog has the new properties already.</summary>
    private void StartLate(OldExpire expire)
    {
        DeployNew(new(true));
        DeployOld();
        Do(() => Machine.Later(expire));
    }

    private void DeployOld() => Deploy<OldBooking>((release, _) =>
    {
        release.On((OldBook _) => true);
        release.Does((OldExpire _) => { });
        release.Does((Archive _) => { });
        release.Runs((Notify _) => { });
    });

    private void DeployNew(Booking row, string? accepts = null, Action<Book>? starts = null)
    {
        _bookings = Deploy<Booking>((release, _) =>
        {
            if (accepts is not null)
                release.Accepts(accepts);
            DeclareNew(release, starts);
        });
        Load(_bookings, 1, _ => row);
    }

    private void DeclareNew(OpenTables release, Action<Book>? starts = null)
    {
        release.On((Book book) =>
        {
            starts!(book);
            return true;
        });
        release.Does((Expire expire) =>
        {
            ArgumentOutOfRangeException.ThrowIfNegative(expire.Rounds);
            if (expire.Rounds > 0)
                release.Later(expire with { Rounds = expire.Rounds - 1 });
            else
                _bookings.Set(1, new(IsOpen: false, expire.Reason));
        });
        release.Does((Archive _) => { });
        release.Runs((Notify _) => { });
    }

    private sealed record OldBooking(bool IsOpen);

    private sealed record Booking(bool IsOpen, string? Reason = "");

    [RaftType("book")]
    private sealed record OldBook : IRaftCommand<bool>;

    [RaftType("book")]
    private sealed record Book(string Label = "none") : IRaftCommand<bool>;

    [RaftType("expire")]
    private sealed record OldExpire(int Rounds = 0) : IRaftCommand;

    [RaftType("expire")]
    private sealed record Expire(int Rounds = 0, string Reason = "timeout") : IRaftCommand;

    [RaftType("archive")]
    private sealed record Archive(string Label = "old") : IRaftCommand;

    [RaftType("notify")]
    private sealed record Notify(string Text) : IRaftEffect;

    [RaftType("notify")]
    private sealed record NewNotify(string Text, string? Tier = null) : IRaftEffect;
}
