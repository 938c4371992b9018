using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Persistence;
using Raft.Specs.Released;

namespace Raft.Specs.Life;

/// <summary>
/// A user's web application with a node of a machine or of the journal, and the admin endpoints that the manual
/// suggests. A refusal is a 503 with its reason. It ends with its standard input.
/// </summary>
internal sealed class LifeProgram(ActorSystem system, bool isJournal)
{
    public const string Verb = "life-program", Group = "notes", Journal = "journal";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5), AdminPatience = TimeSpan.FromMinutes(1);

    private RaftClient Client =>
        isJournal ? RaftPersistence.Get(system).Client : RaftGroups.Get(system).Find(Group)!.Client;

    /// <param name="file">Its settings as JSON.</param>
    /// <param name="use"><see cref="Journal"/>, or anything else for the machine.</param>
    public static async Task<int> Run(string file, string use)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.AddJsonFile(file);
        var (section, isJournal) = (builder.Configuration.GetSection("raft"), use == Journal);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka =>
            _ = isJournal ? akka.WithRaftPersistence(section) : akka.WithRaftGroup<Notes>(Group, section));
        await using var app = builder.Build();
        app.MapPost("/{verb}", (string verb, HttpRequest request, ActorSystem system, HealthCheckService health) =>
            new LifeProgram(system, isJournal).Answer(verb, request.Query["word"].ToArray()!, health));
        await app.StartAsync();
        await Task.Run(Console.In.ReadToEnd);
        await app.StopAsync();
        return 0;
    }

    private static string Committed(CommandAnswer answer) =>
        answer is CommandAnswer.Committed ? "" : throw new InvalidOperationException($"{answer}");

    private static async Task<string> Ready(HealthCheckService health) =>
        await health.CheckHealthAsync(check => check.Tags.Contains("ready")) is { Status: not HealthStatus.Healthy } bad
            ? throw new InvalidOperationException(string.Join(' ', bad.Entries.Values.Select(one => one.Description)))
            : "";

    private async Task<IResult> Answer(string verb, string[] words, HealthCheckService health)
    {
        try
        {
            return Results.Text(verb switch
            {
                "write" => $"{await Write(words[0])}",
                "content" => string.Join(',', await Content()),
                "add" => Committed(await Client.Members.AddVoter(new(new NodeId(words[0]), words[1]), AdminPatience)),
                "remove" => Committed(await Client.Members.Remove(new NodeId(words[0]), AdminPatience)),
                "backup" => await Save(words[0]),
                _ => await Ready(health),
            });
        }
        catch (Exception refusal) when (refusal is RaftRequestException or RaftJournalException or AkkaException
            or InvalidOperationException or TimeoutException)
        {
            return Results.Text(refusal.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }

    /// <summary>Returns the position of the command, or the offset of the event.</summary>
    private async Task<long> Write(string text)
    {
        if (!isJournal)
            return await Client.For<Notes>(Patience).Send(new Notes.Add(text));
        // The actor moves between the processes, as a sharded one does.
        var scribe = Scribe.In(system, "ledger");
        try
        {
            await scribe.Ask(text, Patience);
        }
        finally
        {
            system.Stop(scribe);
        }

        return ((Sequence)(await Events()).Single(one => text.Equals(one.Event)).Offset).Value;
    }

    private async Task<IEnumerable<string>> Content() => isJournal
        ? (await Events()).Select(one => $"{one.Event}")
        : await Client.For<Notes>(Patience).Read(new Notes.All());

    private async Task<IEnumerable<EventEnvelope>> Events() => await system
        .ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier).CurrentAllEvents()
        .RunWith(Sink.Seq<EventEnvelope>(), system);

    private async Task<string> Save(string file)
    {
        if (await Client.Barrier(AdminPatience) is not ReadAnswer.Value and var refused)
            throw new TimeoutException($"{refused}");
        using var backup = await Client.Backup(AdminPatience);
        await backup.SaveTo(file);
        return "";
    }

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
