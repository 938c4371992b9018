using Raft.Actors.Machines;

namespace Shop.Counting;

[RaftType("add")] public sealed record Add(long Amount) : IRaftCommand<long>;

public sealed class Counter : RaftMachine<long>
{
    public Counter() : base(0) => Command((Add add) => State += add.Amount);
}
