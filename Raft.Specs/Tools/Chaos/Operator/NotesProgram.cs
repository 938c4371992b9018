using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Persistence;
using Raft.Specs.Released;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>
/// A user's web application with a node of a machine or of the journal. Its only code for operators is
/// <c>MapRaft</c> and a health check. Its own API adds and lists notes in the format of the store, so one client serves
/// all uses. A refusal is a 503 with its reason. It ends with its standard input.
/// </summary>
internal sealed class NotesProgram(IServiceProvider services, bool isJournal)
{
    public const string Verb = "notes-program", Journal = "journal", AdminPath = "/raft";

    private const int LargeLength = 1000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The offset of an event that this process has written. Later events have higher ones.</summary>
    private long _offset;

    private ActorSystem System => services.GetRequiredService<ActorSystem>();

    private IRaftClient<Notes> Client => services.GetRequiredService<IRaftClient<Notes>>();

    /// <param name="file">Its settings as JSON.</param>
    /// <param name="group"><see cref="Journal"/>, or the name of the machine's group.</param>
    public static async Task<int> Run(string file, string group)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.AddJsonFile(file);
        var (section, isJournal) = (builder.Configuration.GetSection("raft"), group == Journal);
        builder.Services.AddHealthChecks();
        if (isJournal)
            builder.Services.AddAkka("shop", akka => akka.WithRaftPersistence(section));
        else
            builder.Services.AddRaftGroup<Notes>(group, section);
        await using var app = builder.Build();
        var program = new NotesProgram(app.Services, isJournal);
        app.MapPut("/v1/kv/{key}", (string key, HttpRequest request) => Answer(() => program.Write(key, request)));
        app.MapGet("/v1/kv", () => Answer(program.List));
        app.MapHealthChecks("/health/ready", new()
        {
            Predicate = check => check.Tags.Contains("ready"),
            ResultStatusCodes = { [HealthStatus.Degraded] = StatusCodes.Status503ServiceUnavailable },
            ResponseWriter = (context, report) =>
                context.Response.WriteAsync(string.Join(' ', report.Entries.Values.Select(one => one.Description))),
        });
        app.MapRaft(AdminPath).AllowAnonymous();
        await app.StartAsync();
        Console.WriteLine($"{group} {OperatedNodes.Listens}");
        _ = Task.Run(Console.In.ReadToEnd).ContinueWith(_ => app.Lifetime.StopApplication(), TaskScheduler.Default);
        await app.WaitForShutdownAsync();
        return 0;
    }

    private static async Task<IResult> Answer(Func<Task<object>> serve)
    {
        try
        {
            return Results.Json(await serve());
        }
        catch (Exception refusal) when (refusal is RaftRequestException or RaftJournalException or AkkaException
            or InvalidOperationException or TimeoutException)
        {
            return Results.Text(refusal.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }

    /// <summary>Returns the position of the command, or the offset of the event.</summary>
    private async Task<object> Write(string key, HttpRequest request)
    {
        using var body = new StreamReader(request.Body);
        var (note, before) = ($"{key}={await body.ReadToEndAsync()}", Offset.Sequence(_offset));
        if (!isJournal)
            return new { index = await Client.Send(new Notes.Add(note)) };
        // The actor moves between the processes, as a sharded one does. So it recovers each time, but no large note.
        var scribe = Scribe.In(System, note.Length > LargeLength ? key : "ledger");
        try
        {
            await scribe.Ask(note, Patience);
        }
        finally
        {
            System.Stop(scribe);
        }

        var offset = ((Sequence)(await Events(before)).First(one => note.Equals(one.Event)).Offset).Value;
        return new { index = _offset = offset };
    }

    private async Task<object> List()
    {
        IEnumerable<string> notes = isJournal
            ? (await Events(Offset.NoOffset())).Select(one => $"{one.Event}")
            : await Client.Read(new Notes.All());
        var pairs = notes.Select(note => note.Split('=', 2));
        return new { items = pairs.Select(pair => new { key = pair[0], value = pair[1] }) };
    }

    private async Task<IEnumerable<EventEnvelope>> Events(Offset after) => await System
        .ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier).CurrentAllEvents(after)
        .RunWith(Sink.Seq<EventEnvelope>(), System);

    private sealed class Notes : RaftMachine<RaftList<string>>
    {
        public Notes() : base([])
        {
            Command((Add add) =>
            {
                State = State.Add(add.Text);
                return Context.Index;
            });
            Query((All _) => State);
        }

        [RaftType("add")] public sealed record Add(string Text) : IRaftCommand<long>;

        [RaftType("all")] public sealed record All : IRaftQuery<RaftList<string>>;
    }
}
