using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>A list of texts, with a command for each thing that a handler can do.</summary>
internal sealed class Diary : RaftMachine<ImmutableList<string>>
{
    /// <param name="check">Gets each text after it is written, and can throw.</param>
    /// <param name="send">Carries out the effects.</param>
    public Diary(Action<string>? check = null, Func<string, RaftEffectRun, Task>? send = null) : base([])
    {
        Command((Write write) =>
        {
            State = State.Add(write.Text);
            check?.Invoke(write.Text);
            return State.Count;
        });
        Command((Later later) =>
        {
            StartTimer(later.Name, TimeSpan.FromSeconds(later.Seconds), new Write(later.Name));
            check?.Invoke($"later {later.Name}");
        });
        Command((Never never) => CancelTimer(never.Name));
        Command((Post post) => Emit(post.IsParcel ? new Parcel(post.Text) : new Letter(post.Text)));
        Query((Texts _) => string.Join(' ', State));
        Query((Find find) => State.Find(text => text == find.Text), inBackground: true);
        Effect((Letter letter, RaftEffectRun run) => Send(letter.Text, run), concurrency: 2);
        Effect((Parcel parcel, RaftEffectRun run) => Send(parcel.Text, run));

        async Task<IAnyRaftCommand?> Send(string text, RaftEffectRun run)
        {
            await (send?.Invoke(text, run) ?? Task.CompletedTask);
            return new Write(text == "peek" ? State[0] : text);
        }
    }

    protected override long? EstimatedBytes => State.Count * 100L;

    /// <summary>A check with a bug.</summary>
    public static void Buggy(string text) => _ = text.EndsWith("bad") ? throw new FormatException("a bug") : 0;

    protected override bool MayGrow(IAnyRaftCommand command) => command is Write;

    [RaftType("write")] public sealed record Write(string Text) : IRaftCommand<int>;
    [RaftType("later")] public sealed record Later(string Name, double Seconds) : IRaftCommand;
    [RaftType("never")] public sealed record Never(string Name) : IRaftCommand;
    [RaftType("post")] public sealed record Post(string Text, bool IsParcel = false) : IRaftCommand;
    [RaftType("letter")] public sealed record Letter(string Text) : IRaftEffect;
    [RaftType("parcel")] public sealed record Parcel(string Text) : IRaftEffect;
    [RaftType("texts")] public sealed record Texts : IRaftQuery<string>;
    [RaftType("find")] public sealed record Find(string Text) : IRaftQuery<string?>;
}
