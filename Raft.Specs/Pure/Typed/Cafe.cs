using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>Adds up sales. Another price stands for a release in which someone has edited the handlers.</summary>
public class Cafe : RaftMachine<long>
{
    public Cafe(long price)
        : base(0)
    {
        Command((Sell _) => State += price);
        Command((SellQuietly _) => { State += price; });
        Query((Takings _) => State);
    }

    [RaftType("cafe-sell")] public sealed record Sell : IRaftCommand<long>;

    /// <summary>Its reply does not show the price.</summary>
    [RaftType("cafe-sell-quietly")] public sealed record SellQuietly : IRaftCommand;

    [RaftType("cafe-takings")] public sealed record Takings : IRaftQuery<long>;

    [RaftType("cafe-tip", Version = 2)] public sealed record Tip : IRaftCommand<long>;

    [RaftType("cafe-close")] public sealed record Close : IRaftCommand<long>;

    /// <summary>A release with an addition.</summary>
    public class WithTips : Cafe
    {
        public WithTips(long price)
            : base(price) => Command((Tip _) => ++State);
    }

    /// <summary>A release with a successor.</summary>
    public sealed class Successor : RaftMachine<long>
    {
        public Successor(long price, Func<long, long>? convert = null, bool isAutomatic = false)
            : base(0)
        {
            var succession = Succeeds(2, new Cafe(price), convert ?? (sum => sum));
            if (isAutomatic)
                succession.ActivateAutomatically();
            Command((Sell _) => State += price);
            Command((Close _) => State = 0);
            Query((Takings _) => State);
        }
    }
}
