using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// A user's machine that reads the time of day and draws GUIDs, and keeps both in its notes, timers and effects. Frozen
/// data has its commands, so they must stay as they are.
/// </summary>
internal sealed class Appointments : RaftMachine<RaftList<string>>
{
    /// <summary>The name of its group.</summary>
    public const string Group = "appointments";

    /// <summary>Until this note exists, a due timer starts itself again, so that it is always pending.</summary>
    public const string LetGo = "let go";

    /// <param name="confirm">Runs the effect of a booking, and returns the note about it.</param>
    public Appointments(Func<Guid, RaftEffectRun, Task<string>> confirm) : base([])
    {
        Command((Note note) => State = State.Add(note.Text));
        Command((Book book) =>
        {
            var (id, time) = (Context.NewGuid(), Context.UtcNow.AddDays(book.Days));
            State = State.Add($"booked {id} for {time:O}");
            StartTimerAt($"{id}", time, new Begin(id));
            Emit(new Confirm(id));
            return id;
        });
        Command((Begin begin) =>
        {
            if (State.Contains(LetGo))
                State = State.Add($"began {begin.Id}");
            else
                StartTimerAt($"{begin.Id}", Context.UtcNow.AddSeconds(2), begin);
        });
        Effect(async (Confirm effect, RaftEffectRun run) => new Note(await confirm(effect.Id, run)));
        Query((AllNotes _) => State);
    }

    [RaftType("note")] public sealed record Note(string Text) : IRaftCommand;

    [RaftType("book")] public sealed record Book(int Days) : IRaftCommand<Guid>;

    [RaftType("begin")] public sealed record Begin(Guid Id) : IRaftCommand;

    [RaftType("confirm")] public sealed record Confirm(Guid Id) : IRaftEffect;

    [RaftType("notes")] public sealed record AllNotes : IRaftQuery<RaftList<string>>;
}
