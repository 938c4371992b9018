using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

// The code in types.md, in the library's README, and the outcomes in retries.md.
namespace Shop.FirstDay;

[RaftType("book")] public sealed record Book(string Order, int Seats) : IRaftCommand<int>;
[RaftType("free")] public sealed record FreeSeats : IRaftQuery<int>;

public sealed class BoxOffice : RaftMachine<RaftMap<string, int>>
{
    public BoxOffice() : base([])
    {
        Command((Book book) =>
        {
            if (State.ContainsKey(book.Order))
                return Free;                        // a repeated order books nothing more
            if (book.Seats < 1 || book.Seats > Free)
                throw new CommandFailedException($"cannot book {book.Seats} of {Free} seats");
            State = State.SetItem(book.Order, book.Seats);
            return Free;
        });
        Query((FreeSeats _) => Free);
    }

    private int Free => 100 - State.Values.Sum();
}

[RaftType("cancel", Version = 2)] public sealed record Cancel(string Order) : IRaftCommand<int>;
public sealed record Party(string Order, RaftList<string> Guests);

public static class Routes
{
    public static void Map(WebApplicationBuilder builder)
    {
        builder.Services.AddRaftGroup<BoxOffice>("office", builder.Configuration.GetSection("raft"));
        var app = builder.Build();
        app.MapGet("/free", (IRaftClient<BoxOffice> office) => office.Read(new FreeSeats()));
        app.MapGet("/leader", (RaftGroup group) => $"{group.Leadership.Leader}");
    }

    public static async Task<IResult> Try(IRaftClient<BoxOffice> office, string order, int seats)
    {
        var answer = await office.TrySend(new Book(order, seats));
        return answer.Outcome switch
        {
            CommandAnswer.Committed => Results.Ok(new { answer.Value }),
            CommandAnswer.Failed failed => Results.Problem(failed.Reason, statusCode: 409),
            CommandAnswer.Refused refused => Results.Problem(refused.Reason, statusCode: 400),
            CommandAnswer.Unknown unknown => Results.Problem(unknown.Reason, statusCode: 504),  // it may be applied
            var other => Results.Problem($"{other}", statusCode: 503),                          // it is not applied
        };
    }

    public static async Task<IResult> Send(IRaftClient<BoxOffice> office, string order, int seats)
    {
        try
        {
            return Results.Ok(await office.Send(new Book(order, seats)));
        }
        catch (RaftRequestException problem)
        {
            return Results.StatusCode(problem.MayBeApplied ? 504 : 503);
        }
    }
}

public sealed class FirstDaySpecs
{
    [Fact]
    public void A_booking_survives_its_leader()
    {
        using var cluster = new RaftTestCluster(node => node.Start("office", () => new BoxOffice()));
        IRaftClient<BoxOffice> Office() => cluster.WaitForLeader().Group().Client.For<BoxOffice>();

        cluster.Wait(Office().Send(new Book("ana", 60)));
        cluster.Crash(cluster.WaitForLeader());
        Assert.Equal(40, cluster.Wait(Office().Read(new FreeSeats())));
    }

    [Fact]
    public void No_fault_oversells_the_hall() => RaftSimulation.Run(
        () => new BoxOffice(),
        command: random => new Book($"order-{random.Next(50)}", random.Next(10)),
        query: _ => new FreeSeats(),
        invariant: orders => Assert.InRange(orders.Values.Sum(), 0, 100),
        seeds: 2);
}
