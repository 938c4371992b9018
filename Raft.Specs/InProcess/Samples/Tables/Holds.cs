using Raft.Actors.Machines;

// The code in table-recipes.md that moves a RaftMachine with timers to tables.
namespace TableRecipes;

public sealed record Hold(string Guest, DateTimeOffset Until);

public sealed record Seats(RaftMap<string, Hold> Holds, [Since(2)] bool IsFrozen = false);

[RaftType("reserve")] public sealed record Reserve(string Seat, Hold Hold) : IRaftCommand;
[RaftType("expire")] public sealed record Expire(string Seat) : IRaftCommand;
[RaftType("tell")] public sealed record TellGuest(string Guest) : IRaftEffect;

[RaftType("freeze", Version = 2)] public sealed record Freeze : IRaftCommand;
[RaftType("holds")] public sealed record ListHolds(string? Next) : IRaftQuery<RaftPage<RaftItem<string, Hold>>>;
[RaftType("import")] public sealed record ImportHold([RaftOnce(Hours = 720)] string Seat, Hold Hold) : IRaftCommand;

public sealed class OldHolds : RaftMachine<Seats>
{
    public OldHolds(Func<string, Task> mail) : base(new([]))
    {
        Command((Freeze _) => { State = State with { IsFrozen = true }; });
        Query((ListHolds list) => State.Holds.Seek().Page(100, list.Next));
        Command((Reserve reserve) =>
        {
            if (State.IsFrozen)
                throw new CommandFailedException("the seats are being moved");
            State = State with { Holds = State.Holds.SetItem(reserve.Seat, reserve.Hold) };
            StartTimerAt(reserve.Seat, reserve.Hold.Until, new Expire(reserve.Seat));
        });
        Command((Expire expire) =>
        {
            if (State.IsFrozen)
                return;
            Emit(new TellGuest(State.Holds[expire.Seat].Guest));
            State = State with { Holds = State.Holds.Remove(expire.Seat) };
        });
        Effect((TellGuest tell, RaftEffectRun _) => mail(tell.Guest));
    }
}

public sealed class NewHolds : RaftTableMachine
{
    public NewHolds(Func<string, Task> mail)
    {
        var holds = Table<string, Hold>("holds");

        Command((ImportHold import) => Keep(import.Seat, import.Hold));
        Command((Reserve reserve) => Keep(reserve.Seat, reserve.Hold));

        void Keep(string seat, Hold hold)
        {
            holds.Set(seat, hold);
            StartTimerAt(seat, hold.Until, new Expire(seat));
        }

        Command((Expire expire) =>
        {
            Emit(new TellGuest(holds[expire.Seat].Guest));
            holds.Remove(expire.Seat);
        });
        Query((ListHolds list) => holds.Seek().Page(100, list.Next));
        Effect((TellGuest tell, RaftEffectRun _) => mail(tell.Guest));
    }
}

public static class HoldsMove
{
    public static async Task Run(IRaftClient<OldHolds> old, IRaftClient<NewHolds> tables)
    {
        await old.Send(new Freeze());
        string? next = null;
        do
        {
            var page = await old.Read(new ListHolds(next));
            await Task.WhenAll(page.Items.Select(hold => tables.Send(new ImportHold(hold.Key, hold.Value))));
            next = page.Next;
        }
        while (next is not null);
    }
}
