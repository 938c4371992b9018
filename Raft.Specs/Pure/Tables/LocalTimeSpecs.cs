using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>A local time keeps its stored form, and its property gets one warning.</summary>
public sealed class LocalTimeSpecs : TableBench
{
    private static readonly DateTime Local = new(2027, 1, 5, 9, 30, 0, DateTimeKind.Local);
    private static readonly DateTime Utc = new(2027, 1, 5, 9, 30, 0, DateTimeKind.Utc);

    private IEnumerable<string> Warned =>
        Engine.LocalTimes.Warnings.Select(text => text.Split(" in ")[1].Split(". ")[0]);

    [Fact]
    public void Each_property_that_stores_a_local_time_gets_one_warning_with_the_remedy()
    {
        var items = Deploy<Visit>();

        Load(items, 3, _ => new(Local, "", new(Utc, new(Local, null)), [new Call(Local)]));

        Assert.Equal(["items.At", "items.Step.Due", "items.Contacts(call).At"], Warned);
        Assert.EndsWith("ToUniversalTime(), or use a DateTimeOffset", Engine.LocalTimes.Warnings.First());
        Assert.True(Stores("\"2027-01-05T09:30:00.0000000 local\""));
        Assert.Equal(DateTimeKind.Local, Read(() => items[1].At.Kind));
    }

    [Fact]
    public void Other_times_and_a_text_that_looks_like_a_local_one_get_none()
    {
        Load(Deploy<Visit>(), 1, _ => new(Utc, "2027-01-05T09:30:00.0000000 local", new(default, null), []));

        Assert.Empty(Warned);
    }

    [Fact]
    public void Keys_and_timers_count_too()
    {
        RaftTable<DateTime, int> days = null!;
        Deploy(release =>
        {
            days = release.Has<DateTime, int>("days");
            release.On((Remind _) => 0);
        });

        Do(() => days.Set(Local, 1));
        Do(() => Machine.Later(new Remind(Local)));

        Assert.Equal(["days[key]", "remind.At"], Warned);
    }

    private sealed record Visit(DateTime At, string Note, Step Step, RaftList<Contact> Contacts);

    private sealed record Step(DateTime? Due, Step? Next);

    private abstract record Contact;

    [RaftType("call")]
    private sealed record Call(DateTime At) : Contact;

    [RaftType("remind")]
    private sealed record Remind(DateTime At) : IRaftCommand<int>;
}
