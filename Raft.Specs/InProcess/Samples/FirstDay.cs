using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

// The code in api-examples.md, in the READMEs of the library and the TestKit, and the routes of other pages.
namespace Shop.FirstDay;

[RaftType("book")] public sealed record Book([RaftOnce] string Order, int Seats) : IRaftCommand<int>;
[RaftType("free")] public sealed record FreeSeats : IRaftQuery<int>;
[RaftType("fits")] public sealed record FitsTheHall : IRaftQuery<bool>;

public sealed class BoxOffice : RaftTableMachine
{
    public BoxOffice()
    {
        var sold = Table<string, int>("sold");
        int Free() => 100 - sold.GetValueOrDefault("hall");

        Command((Book book) =>
        {
            if (book.Seats < 1 || book.Seats > Free())
                throw new CommandFailedException($"cannot book {book.Seats} of {Free()} seats");
            sold.Set("hall", sold.GetValueOrDefault("hall") + book.Seats);
            return Free();
        });
        Query((FreeSeats _) => Free());
        Query((FitsTheHall _) => Free() >= 0);
    }
}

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

    public static void Respond(WebApplication app, IRaftClient<BoxOffice> office)
    {
        app.MapPost("/orders", (Book book) => office.TrySend(book).ToHttpResult());
        app.MapGet("/free", () => office.TryRead(new FreeSeats()).ToHttpResult(free => Results.Ok(new { free })));
    }

    public static void Describe(WebApplicationBuilder builder, IRaftClient<BoxOffice> office)
    {
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.AddRaftTypes());
        var app = builder.Build();
        app.MapPost("/orders", (Book book) => office.TrySend(book).ToTypedResult());
        app.MapGet("/free", () => office.TryRead(new FreeSeats()).ToTypedResult(free => new { free }));
    }

    public static void Correct(WebApplication app)
    {
        app.MapRaft("/raft").RequireAuthorization("operators").AllowCorrections("data-fixers");
    }

    public static async Task<bool> Try(IRaftClient<BoxOffice> office, string order, int seats)
    {
        var answer = await office.TrySend(new Book(order, seats));
        var isInDoubt = answer.Outcome is CommandAnswer.Unknown;
        return isInDoubt;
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
        invariant: new FitsTheHall(),
        seeds: 2);
}
