using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>A machine that uses the time of day, GUIDs and timers for a UTC time.</summary>
internal sealed class Planner : RaftMachine<RaftList<Planner.Note>>
{
    /// <param name="datesPlainNotes">Whether this is a version that has changed an old command.</param>
    public Planner(bool datesPlainNotes = false) : base([])
    {
        Command((Plain plain) => State = State.Add(new(plain.Text, datesPlainNotes ? Guarded() : default, default)));
        Command((Dated dated) => (State = State.Add(new(dated.Text, Context.UtcNow, Context.NewGuid())))[^1]);
        Command((Ids _) => (Context.NewGuid(), Context.NewGuid()));
        Command((Remind remind) => StartTimerAt(remind.Text, remind.Due, new Dated(remind.Text)));
        Command((Delay wait) => StartTimer(wait.Text, TimeSpan.FromSeconds(wait.Seconds), new Dated(wait.Text)));
        Query((Notes _) => State);

        DateTimeOffset Guarded()
        {
            try
            {
                return Context.UtcNow;
            }
            catch (InvalidDataException)
            {
                return default;
            }
        }
    }

    public sealed record Note(string Text, DateTimeOffset At, Guid Id);

    [RaftType("plain")] public sealed record Plain(string Text) : IRaftCommand;
    [RaftType("dated")] public sealed record Dated(string Text) : IRaftCommand<Note>;
    [RaftType("ids")] public sealed record Ids : IRaftCommand<(Guid, Guid)>;
    [RaftType("remind")] public sealed record Remind(string Text, DateTimeOffset Due) : IRaftCommand;
    [RaftType("delay")] public sealed record Delay(string Text, int Seconds) : IRaftCommand;
    [RaftType("notes")] public sealed record Notes : IRaftQuery<RaftList<Note>>;
}
