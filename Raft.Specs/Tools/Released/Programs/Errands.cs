using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// A user's machine with timers and effects. Its state is a list of notes about what happened. Frozen data has its
/// commands, so they must stay as they are.
/// </summary>
internal sealed class Errands : RaftMachine<RaftList<string>>
{
    /// <summary>The name of its group.</summary>
    public const string Group = "errands";

    /// <summary>The note that lets held timers ring.</summary>
    public const string LetGo = "let go";

    /// <summary>The period of a held timer, which starts itself again so that it is pending at any time.</summary>
    public const int HeldMs = 5_000;

    /// <param name="deliver">Runs an effect, and returns the note about it.</param>
    public Errands(Func<string, RaftEffectRun, Task<string>> deliver) : base([])
    {
        Command((Note note) => State = State.Add(note.Text));
        Command((Remind remind) =>
            StartTimer(remind.Name, TimeSpan.FromMilliseconds(remind.DelayMs), new Ring(remind.Name)));
        Command((Forget forget) => CancelTimer(forget.Name));
        Command((Ring ring) =>
        {
            if (ring.Name.StartsWith("held", StringComparison.Ordinal) && !State.Contains(LetGo))
                StartTimer(ring.Name, TimeSpan.FromMilliseconds(HeldMs), ring);
            else
                State = State.Add($"rang {ring.Name}");
        });
        Command((Post post) => Emit(new Deliver(post.Name)));
        Effect(async (Deliver effect, RaftEffectRun run) => new Note(await deliver(effect.Name, run)));
        Query((AllNotes _) => State);
    }

    [RaftType("note")] public sealed record Note(string Text) : IRaftCommand;

    [RaftType("remind")] public sealed record Remind(string Name, int DelayMs) : IRaftCommand;

    [RaftType("forget")] public sealed record Forget(string Name) : IRaftCommand;

    [RaftType("ring")] public sealed record Ring(string Name) : IRaftCommand;

    [RaftType("post")] public sealed record Post(string Name) : IRaftCommand;

    [RaftType("deliver")] public sealed record Deliver(string Name) : IRaftEffect;

    [RaftType("notes")] public sealed record AllNotes : IRaftQuery<RaftList<string>>;
}
