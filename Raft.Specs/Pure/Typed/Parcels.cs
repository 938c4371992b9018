using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>A machine whose timers and effects fail. Its state is the marks that have been applied.</summary>
internal sealed class Parcels : RaftMachine<string>
{
    /// <param name="onFailure">The handler of all failures, or null for a release without one.</param>
    public Parcels(Func<RaftFailure, IAnyRaftCommand?>? onFailure = null) : base("")
    {
        Command((Ship ship) => Emit(new Book(ship.Parcel)));
        Command((Watch watch) => StartTimer(watch.Parcel, TimeSpan.Zero, new Mark("bad")));
        Command((Mark mark) => State += mark.Text == "bad" ? throw new CommandFailedException("it is bad") : mark.Text);
        Command((Lost _) => State += "lost");
        Query((Marks _) => State);
        Effect((Book _, RaftEffectRun _) => Task.FromException<IAnyRaftCommand?>(new IOException("closed")));
        if (onFailure is null)
            return;
        OnFailed((IAnyRaftCommand _, RaftFailure _) => new Mark("the base type's handler"));
        OnFailed((Mark _, RaftFailure failure) => onFailure(failure));
        OnGivenUp((IRaftEffect _, RaftFailure failure) => onFailure(failure with { Reason = failure.Reason + State }));
    }

    [RaftType("ship")] public sealed record Ship(string Parcel) : IRaftCommand;
    [RaftType("watch")] public sealed record Watch(string Parcel) : IRaftCommand;
    [RaftType("mark")] public sealed record Mark(string Text) : IRaftCommand;
    [RaftType("lost", Version = 2)] public sealed record Lost : IRaftCommand;
    [RaftType("book")] public sealed record Book(string Parcel) : IRaftEffect;
    [RaftType("marks")] public sealed record Marks : IRaftQuery<string>;
}
