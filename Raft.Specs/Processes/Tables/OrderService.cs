using Microsoft.CodeAnalysis;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Processes.Tables;

/// <summary>The source of a web service with tables. A release is this text with some replacements.</summary>
internal static class OrderService
{
    private const string Source = """
        using System.Text.Json.Serialization;
        using Microsoft.AspNetCore.Builder;
        using Microsoft.AspNetCore.Http;
        using Microsoft.Extensions.Configuration;
        using Microsoft.Extensions.DependencyInjection;
        using Raft.Actors.Hosting;
        using Raft.Actors.Machines;

        #nullable enable
        namespace Shop;

        public enum Stage { Open, Paid, Cancelled, Refunded }
        public sealed record Customer(string Name, [RaftIndex(Unique = true)] string Email);
        public sealed record Line(string Sku, int Count, decimal Price);
        /*index*/
        public sealed record Order(
            Guid Number, [RaftIndex] string Customer, RaftList<Line> Lines, decimal Net, DateTimeOffset Placed,
            DateOnly Due, Stage Stage, decimal Fee, bool IsInvoiced, decimal VatPercent = 19/*order*/)
        {
            /*body*/
        }
        public sealed record Receipt(string Text, Order Order);

        [RaftType("register")] public sealed record Register(string Id, string Email) : IRaftCommand;
        [RaftType("place")] public sealed record Place(
            [RaftOnce] string Id, string Customer, RaftList<Line> Lines, decimal VatPercent = 19/*place*/)
            : IRaftCommand<Receipt>;
        [RaftType("pay")] public sealed record Pay([RaftOnce] string Id) : IRaftCommand<Receipt>;
        [RaftType("refund")] public sealed record Refund([RaftOnce] string Id) : IRaftCommand<Receipt>;
        [RaftType("remind")] public sealed record Remind([RaftOnce] string Id) : IRaftCommand<Receipt>;
        [RaftType("cancel")] public sealed record Cancel(string Id) : IRaftCommand;
        [RaftType("invoiced")] public sealed record Invoiced(string Id) : IRaftCommand;
        [RaftType("invoice")] public sealed record SendInvoice(string Id, string Email, decimal Net) : IRaftEffect;
        [RaftType("orders-of")] public sealed record OrdersOf(string Customer) : IRaftQuery<RaftItem<string, Order>[]>;
        [RaftType("unpaid")] public sealed record Unpaid(DateOnly Before) : IRaftQuery<string[]>;

        public sealed class Orders : RaftTableMachine
        {
            private const decimal Postage = 10m, RefundFee = 10m, ReminderFee = 10m;

            public Orders()
            {
                var customers = Table<string, Customer>("customers");
                var orders = Table<string, Order>("orders");
                /*steps*/
                Command((Register one) => customers.Set(one.Id, new(one.Id, one.Email)));
                Command((Place place) =>
                {
                    var net = place.Lines.Sum(line => line.Count * line.Price) + Postage;
                    var due = DateOnly.FromDateTime(DateTime.UtcNow).AddDays(14);
                    StartTimer(place.Id, TimeSpan.FromDays(30), new Cancel(place.Id));
                    return Put(place.Id, new(
                        Guid.NewGuid(), customers[place.Customer].Name, place.Lines, net, Context.UtcNow, due,
                        Stage.Open, 0, false, place.VatPercent/*new*/));
                });
                Command((Pay pay) =>
                {
                    CancelTimer(pay.Id);
                    Emit(new SendInvoice(pay.Id, customers[orders[pay.Id].Customer].Email, orders[pay.Id].Net));
                    return Put(pay.Id, orders[pay.Id] with { Stage = Stage.Paid });
                });
                Command((Refund one) => Put(one.Id, orders[one.Id] with { Stage = Stage.Refunded, Fee = RefundFee }));
                Command((Remind one) => Put(one.Id, orders[one.Id] with { Fee = ReminderFee }));
                Command((Cancel one) => orders.Set(one.Id, orders[one.Id] with { Stage = Stage.Cancelled }));
                Command((Invoiced one) => orders.Set(one.Id, orders[one.Id] with { IsInvoiced = true }));
                Effect((SendInvoice invoice, RaftEffectRun _) => Task.FromResult(new Invoiced(invoice.Id)));
                Query((OrdersOf of) => orders.Seek(one => one.Customer).At(of.Customer).ToArray(), inBackground: true);
                Query((Unpaid query) => orders.Seek().Where(one => one.Value.Stage == Stage.Open)
                    .Select(one => one.Key).ToArray());

                Receipt Put(string id, Order order)
                {
                    orders.Set(id, order);
                    return new("Thanks", order);
                }
            }
        }

        public static class Program
        {
            public static async Task Main(string[] arguments)
            {
                var builder = WebApplication.CreateSlimBuilder();
                builder.Configuration.AddJsonFile(arguments[0]);
                builder.Services.AddRaftGroup<Orders>("orders", builder.Configuration.GetSection("raft"));
                builder.Services.AddHealthChecks();
                builder.Services.ConfigureHttpJsonOptions(json =>
                {
                    json.SerializerOptions.Converters.Add(new RaftCollectionConverter());
                    json.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
                });
                var app = builder.Build();
                var orders = app.Services.GetRequiredService<IRaftClient<Orders>>();
                app.MapPost("/register", (Register command) => Send(command));
                app.MapPost("/place", (Place command) => Send(command));
                app.MapPost("/pay", (Pay command) => Send(command));
                app.MapPost("/refund", (Refund command) => Send(command));
                app.MapPost("/remind", (Remind command) => Send(command));
                app.MapGet("/orders", () => orders.Read(new OrdersOf("ana")));
                app.MapGet("/unpaid", () => orders.Read(new Unpaid(DateOnly.MaxValue)));
                app.MapHealthChecks("/ready", new()
                {
                    Predicate = check => check.Tags.Contains("ready"),
                    ResponseWriter = (context, report) => context.Response.WriteAsync(
                        $"{report.Status} {string.Join(' ', report.Entries.Values.Select(one => one.Description))}"),
                });
                app.MapRaft("/raft").AllowAnonymous();
                _ = Task.Run(Console.In.ReadToEnd).ContinueWith(_ => app.Lifetime.StopApplication());
                await app.RunAsync();

                async Task<IResult> Send<T>(IRaftCommand<T> command) => await orders.TrySend(command) switch
                {
                    { IsCommitted: true } done => Results.Ok(done.Value),
                    { Outcome: Raft.Actors.Protocol.CommandAnswer.Failed no } => Results.Conflict(no.Reason),
                    var other => Results.Problem($"{other}", statusCode: 503),
                };
            }
        }
        """;

    /// <summary>Compiles a release into a folder, and returns its path.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="edits">Texts, each followed by its replacement.</param>
    public static string Compile(string folder, params string[] edits)
    {
        Assert.All(edits.Chunk(2), edit => Assert.Contains(edit[0], Source));
        var source = edits.Chunk(2).Aggregate(Source, (text, edit) => text.Replace(edit[0], edit[1]));
        using var file = File.Create(Path.Combine(folder, $"{Guid.NewGuid():N}.dll"));
        var result = Compiler.Compile("Shop", source).Emit(file);
        Assert.True(result.Success,
            string.Join('\n', result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error)));
        return file.Name;
    }
}
