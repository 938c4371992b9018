using Raft.Actors.Machines;
using static Raft.Specs.Released.Errands;

namespace Raft.Specs.Released;

/// <summary>
/// The messages of <see cref="Errands"/> on tables. Each note is a row of its own, so a command that ran twice shows.
/// Frozen data has its rows and commands, so they must stay as they are.
/// </summary>
internal class TableErrands : RaftTableMachine
{
    private readonly RaftTable<long, Line> _notes;

    /// <param name="isMailDown">Whether its effects fail, and so stay open.</param>
    public TableErrands(bool isMailDown = false)
    {
        _notes = Table<long, Line>("notes");
        Command((Note note) => { Add(note.Text); });
        Command((NoteOnce note) => Add(note.Text));
        Command((Remind remind) =>
            StartTimer(remind.Name, TimeSpan.FromMilliseconds(remind.DelayMs), new Ring(remind.Name)));
        Command((RemindAt remind) =>
        {
            if (IsHeld(remind.Name))
                StartTimerAt(remind.Name, DateTimeOffset.UtcNow.AddMilliseconds(HeldMs), remind);
            else
                Add($"rang {remind.Name}");
        });
        Command((Ring ring) =>
        {
            if (IsHeld(ring.Name))
                StartTimer(ring.Name, TimeSpan.FromMilliseconds(HeldMs), ring);
            else
                Add($"rang {ring.Name}");
        });
        Command((Post post) => Emit(new Deliver(post.Name)));
        Effect((Deliver effect, RaftEffectRun _) => isMailDown
            ? throw new IOException("the mail server is down")
            : Task.FromResult<IAnyRaftCommand?>(new Note($"delivered {effect.Name}")));
        Query(
            RaftList<string> (AllNotes _) => [.. _notes.Seek(line => line.Text).Select(item => item.Value.Text)],
            inBackground: true);
    }

    /// <summary>Commands also pass while a full state pauses the background work.</summary>
    protected override bool MayGrow(IAnyRaftCommand command) => false;

    private long Add(string text)
    {
        _notes.Set(_notes.Count + 1, new(text));
        return _notes.Count;
    }

    private bool IsHeld(string timer) =>
        timer.StartsWith("held", StringComparison.Ordinal) && !_notes.Seek(line => line.Text).At(LetGo).Any();

    public sealed record Line([RaftIndex] string Text);

    /// <summary>Its reply is the number of the note.</summary>
    [RaftType("note-once")] public sealed record NoteOnce([RaftOnce] string Text) : IRaftCommand<long>;

    /// <summary>Comes again at a time of day, as long as its name is held.</summary>
    [RaftType("remind-at")] public sealed record RemindAt(string Name) : IRaftCommand;
}
