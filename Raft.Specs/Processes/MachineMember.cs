using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Shop.Seats;

namespace Raft.Specs.Processes;

/// <summary>One process of <see cref="MachineProcessSpecs"/>. It prints a line for each line of its input.</summary>
internal static class MachineMember
{
    /// <summary>The verb that starts it.</summary>
    public const string Verb = "machine-member";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static int Run(string[] arguments)
    {
        var config = ConfigurationFactory.ParseString(File.ReadAllText(arguments[0]));
        // The cultures differ also on a machine without their data.
        var culture = (CultureInfo)CultureInfo.CurrentCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = config.GetString("separator");
        CultureInfo.DefaultThreadCurrentCulture = culture;
        using var system = ActorSystem.Create("groups", config.WithFallback(RaftSettings.DefaultConfig()));
        var group = RaftGroups.Get(system)
            .Start("hall", () => config.GetBoolean("large") ? new Tickets() : new Hall(new SlowPayments()));
        while (Console.In.ReadLine()?.Split(' ') is [var number, .. var words])
            Console.WriteLine($"<{number}>{Respond(group, words).GetAwaiter().GetResult()}</{number}>");
        Environment.Exit(0);
        return 0;
    }

    private static async Task<object> Respond(RaftGroup group, string[] words)
    {
        var client = group.Client.For<RaftMachine>(Limit);
        // A node that is far behind lets the leader answer a query, and the specs ask about this node.
        if (words is ["seats" or "count"] && await group.Client.Barrier(Limit) is ReadAnswer.Unavailable behind)
            return behind;
        return words switch
        {
            ["hold", var seat] => await client.Send(new Hold(seat, seat, 12.50m)),
            ["buy", var seat] => await client.Send(new Buy(seat, seat)),
            ["seats"] => string.Join(
                ' ', (await client.Read(new AllSeats())).Select(seat => $"{seat.Key}:{seat.Value.Stage}")),
            ["fill"] => await client.Send(new Fill()),
            ["count"] => await client.Read(new Count()),
            ["snapshot"] => (await group.Client.TakeSnapshot(Limit)).GetType().Name,
            ["heap"] => GC.GetTotalMemory(forceFullCollection: true) >> 20,
            ["limit"] => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20,
            _ => $"{await group.Leadership.GetLeader(Limit)}",
        };
    }

    [RaftType("fill")] private sealed record Fill : IRaftCommand;
    [RaftType("count")] private sealed record Count : IRaftQuery<int>;
    private sealed record Ticket(string Buyer, string Note, decimal Price);

    private sealed class Tickets : RaftMachine<RaftMap<long, Ticket>>
    {
        public Tickets() : base([])
        {
            Command((Fill _) =>
            {
                for (var i = 0; i < 5000; i++)
                    State = State.SetItem(State.Count, new($"buyer-{State.Count}", new string('x', 220), 12.50m));
            });
            Query((Count _) => State.Count);
        }
    }

    // It is slow, so that the leader is killed during a payment.
    private sealed class SlowPayments : IPayments
    {
        public Task Charge(string idempotencyKey, string buyer, decimal price, CancellationToken cancel)
        {
            Console.WriteLine($"charge {buyer} {idempotencyKey}");
            return Task.Delay(TimeSpan.FromSeconds(5), cancel);
        }
    }
}
