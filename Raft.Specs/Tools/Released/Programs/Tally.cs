using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>A user's machine with a successor. Frozen data has both classes, so they must stay as they are.</summary>
internal sealed class Tally : RaftMachine<long>
{
    public Tally() : base(0)
    {
        Command((Add add) => State += add.Amount > 0 ? add.Amount : throw new InvalidOperationException("too little"));
        Command((AddLater later) => StartTimer(later.Name, TimeSpan.FromMilliseconds(1), new Add(0)));
    }

    [RaftType("add")] public sealed record Add(long Amount) : IRaftCommand<long>;

    /// <summary>Starts a timer that fails.</summary>
    [RaftType("add-later")] public sealed record AddLater(string Name) : IRaftCommand;

    /// <summary>Version 2 counts in cents.</summary>
    public sealed class InCents : RaftMachine<InCents.Sum>
    {
        public InCents() : base(new Sum(0))
        {
            Succeeds(version: 2, new Tally(), euros => new Sum(100 * euros));
            Command((AddCents add) => (State = new Sum(State.Cents + add.Cents)).Cents);
        }

        public sealed record Sum(long Cents);

        [RaftType("add", Version = 2)] public sealed record AddCents(long Cents) : IRaftCommand<long>;
    }
}
