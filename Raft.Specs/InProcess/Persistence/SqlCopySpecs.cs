using System.Data.Common;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Serialization;
using Microsoft.Data.Sqlite;
using Npgsql;
using Raft.Actors.Configuration;
using Raft.Persistence;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>Akka.Persistence.Sql itself writes each source, and reads each target.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SqlCopySpecs(JournalSystems systems) : IClassFixture<JournalSystems>
{
    private const string Old = "tag-write-mode = Csv, tag-read-mode = Csv, delete-compatibility-mode = true";
    private const string OnRaft = $$"""
        akka.persistence.journal.plugin = {{RaftPersistence.JournalId}}
        akka.persistence.snapshot-store.plugin = {{RaftPersistence.SnapshotStoreId}}
        """;

    private static readonly string[] Ids = ["a", "ü 'b'", "many", "gone"];

    private string NewFile => $"Data Source={systems.NewPath()}";

    [Theory]
    [InlineData("")]
    [InlineData($"table-mapping = sqlite, {Old}")]
    public Task A_journal_goes_from_SQLite_and_back(string layout) => ThereAndBack(NewFile, NewFile, layout);

    [PostgresFact]
    public async Task A_journal_goes_from_PostgreSQL_and_back()
    {
        await using var server = new PostgresServer();
        await server.Start();
        foreach (var layout in new[] { "", $"table-mapping = postgresql, {Old}" })
            await ThereAndBack(await server.NewDatabase(), await server.NewDatabase(), layout);
    }

    [Fact]
    public async Task An_import_whose_source_changes_keeps_the_journal_closed_and_continues_later()
    {
        var file = NewFile;
        var (source, raft) = (await Filled(file, ""), systems.Node());
        using var database = Connect(file);
        Task? late = null;

        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => SqlCopy.Import(raft.System, database, step =>
            (step.Stage == SqlCopyStage.ReadingTarget ? late ??= source.Write("gone", 3, "late") : null)?.Wait()));

        Assert.StartsWith("The 1505 events of the source differ from the 1504 of the copy", failure.Message);
        var closed = await Assert.ThrowsAsync<RaftJournalException>(() => raft.Replay("a"));
        Assert.Equal(JournalProblem.Importing, closed.Problem);
        await SqlCopy.Import(raft.System, database);
        Assert.Equal(await Content(source), await Content(raft));
    }

    [Theory]
    [InlineData("null", "loose")]
    [InlineData("loose", "null")]
    public async Task The_import_refuses_a_type_that_would_be_left_to_JSON(string journal, string snapshots)
    {
        var refusal = await Assert.ThrowsAsync<LostSerializerException>(() => ImportLoose(journal, snapshots));

        Assert.Contains("loses private fields", refusal.Message);
    }

    [Fact]
    public async Task So_does_a_write_after_the_setting_is_lost()
    {
        var raft = await ImportLoose("loose", "loose");
        var payloads = new Payloads((ExtendedActorSystem)raft.System, "a-plug-in-without-the-setting");

        var read = payloads.Read(new Payload(LooseSerializer.Id, "", new byte[] { 1 }));

        Assert.Throws<LostSerializerException>(() => payloads.Write(read));
    }

    [Fact]
    public async Task Neither_the_import_nor_a_recovery_decides_the_serializer_for_another_plug_in()
    {
        var raft = await ImportLoose("json", "loose");

        await raft.Replay("a");

        Assert.IsType<LooseSerializer>(raft.System.Serialization.FindSerializerFor(new Loose(), "loose"));
    }

    [Fact]
    public async Task The_plug_ins_serializer_also_writes_a_type_that_was_sent_as_JSON_before()
    {
        var raft = await ImportLoose("loose", "loose");
        Assert.IsType<NewtonSoftJsonSerializer>(raft.System.Serialization.FindSerializerFor(new Loose()));

        await raft.Replay("a");
        await raft.Write("a", 4, new Loose());

        var payloads = new Payloads((ExtendedActorSystem)raft.System, RaftPersistence.JournalId);
        Assert.Equal(LooseSerializer.Id, payloads.Write(new Loose()).Serializer);
    }

    [Fact]
    public async Task A_serializer_name_that_does_not_exist_fails_the_start()
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => ImportLoose("Loose", "loose"));

        Assert.Contains("no serializer has that name", $"{refusal}");
    }

    [Theory]
    [InlineData(",", "Csv")]
    [InlineData("||", "Both")]
    public async Task An_import_splits_the_tags_of_each_row_at_its_own_separator(string separator, string mode)
    {
        var file = NewFile;
        await systems.Sql(file, Layout(";")).Write("a", 1, new Tagged("old", new[] { "red", "a,b" }));
        await systems.Sql(file, Layout(separator)).Write("a", 2, new Tagged("new", new[] { "_red_", "_a;b_" }));
        await systems.Sql(file, Layout("")).Write("a", 3, new Tagged("bare", new[] { "/orders/eu/" }));
        var raft = systems.Node();
        using var database = Connect(file);

        await SqlCopy.Import(raft.System, database, options: new() { CopiesSnapshots = false });

        Assert.Equal(
            ["a,b red", "_a;b_ _red_", "/orders/eu/"],
            (await raft.AllEvents()).Select(one => string.Join(' ', one.Tags.Order(StringComparer.Ordinal))));

        string Layout(string text) => $"tag-write-mode = {mode}, tag-read-mode = Csv, tag-separator = \"{text}\"";
    }

    [Theory]
    [InlineData("akka.persistence.journal.plugin", "akka.persistence.journal.sql")]
    [InlineData("akka.persistence.snapshot-store.plugin", "akka.persistence.snapshot-store.sql")]
    [InlineData("akka.cluster.sharding.journal-plugin-id", "akka.persistence.journal.sql")]
    [InlineData("akka.persistence.journal.sql.event-adapter-bindings", """{ "System.Uri, System" = words }""")]
    public async Task An_import_refuses_a_setting_that_is_left_on_the_database(string key, string value)
    {
        var raft = systems.Node($"{key} = {value}");
        using var database = Connect(NewFile);

        var refusal = await Assert.ThrowsAsync<RaftConfigException>(() => SqlCopy.Import(raft.System, database));

        Assert.Equal(key, refusal.Key);
        await new JournalProbe(raft.System, RaftPersistence.JournalId).Write("not closed", 1, "a");
    }

    [Fact]
    public async Task An_export_that_would_change_a_tag_leaves_the_tables_empty()
    {
        var file = NewFile;
        var raft = systems.Node(SqlPlugin.On(file, Old) + OnRaft);
        await raft.Write("a", 1, new Tagged("a", new[] { "red;green" }));
        using var database = Connect(file);

        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => SqlCopy.Export(raft.System, database));

        Assert.Contains("differ", failure.Message);
        Assert.Equal("/0", (await systems.Sql(file, Old).Replay("a")).Text);
    }

    [Fact]
    public async Task An_actor_whose_events_were_removed_by_hand_continues_after_its_snapshot()
    {
        var file = NewFile;
        var (source, raft) = (await Filled(file, ""), systems.Node());
        await source.Save("only a snapshot", 7, "state");
        using var database = Connect(file);
        using var empty = Connect(NewFile);

        await Assert.ThrowsAsync<InvalidDataException>(() => SqlCopy.Import(raft.System, empty));
        await SqlCopy.Import(raft.System, database);

        await raft.Write("only a snapshot", 8, "next");
    }

    private static DbConnection Connect(string connection) =>
        SqlPlugin.IsPostgres(connection) ? new NpgsqlConnection(connection) : new SqliteConnection(connection);

    private static async Task<List<string>> Content(JournalProbe the)
    {
        var red = await the.All(the.Query<ICurrentEventsByTagQuery>().CurrentEventsByTag("red", Offset.NoOffset()));
        List<string> lines =
        [
            .. (await the.AllEvents()).Concat(red).Select(one => $"{one.Offset} {one.PersistenceId} {one.SequenceNr} "
                + $"{one.Event} {one.Timestamp} {string.Join(',', one.Tags.Order())}"),
        ];
        foreach (var id in Ids)
            lines.Add($"{(await the.Replay(id)).Text} {await the.Load(id)} "
                + $"{await the.Load(id, new(9, JournalProbe.Day(1)))}");
        return lines;
    }

    private async Task<JournalProbe> Filled(string connection, string layout)
    {
        var the = systems.Sql(connection, layout);
        await the.TryWrite("a", 1, "deleted", new Tagged(new Note("b"), new[] { "red", "green" }), Note.Bad, "d");
        await the.Write("many", 1, [.. Enumerable.Range(0, 1500).Select(i => new Note($"{i}".PadRight(400)))]);
        await the.Write(Ids[1], 1, new Words("x y", "red"), new Note(new string('l', 1 << 20)));
        await the.Write("gone", 1, new Tagged("a", new[] { "red" }), "b");
        await the.Delete("a", 1);
        await the.Delete("gone", 2);
        await the.Save("a", 1, "first");
        await the.Save("a", 2, new Note(new string('s', 1 << 20)), day: 2);
        return the;
    }

    private async Task ThereAndBack(string from, string to, string layout)
    {
        var (source, raft) = (await Filled(from, layout), systems.Node(SqlPlugin.On(to, layout) + OnRaft));
        using DbConnection old = Connect(from), next = Connect(to);
        HashSet<SqlCopyStage> stages = [];

        var report = await SqlCopy.Import(raft.System, old, step => stages.Add(step.Stage));

        Assert.Equal(new SqlCopyReport(SqlCopyStage.Done, 1504, 3, 4, 2, 0), report);
        Assert.Equal(Enum.GetValues<SqlCopyStage>(), stages);
        Assert.Equal(await Content(source), await Content(raft));
        await Assert.ThrowsAsync<RaftJournalException>(() => SqlCopy.Import(raft.System, old));
        await raft.Write("a", 5, new Words("new", "red"));
        await raft.Write("gone", 3, "c");
        // A projection has seen the 1,507 offsets of the database, also those of the deleted events.
        Assert.Equal(["new", "c"], (await raft.AllEvents(Offset.Sequence(1507))).Select(one => one.Event));
        await raft.Delete("gone", 3);

        Assert.Equal(new SqlCopyReport(SqlCopyStage.Done, 1505, 4, 4, 2, 1), await SqlCopy.Export(raft.System, next));

        var target = systems.Sql(to, layout);
        Assert.Equal(await Content(raft), await Content(target));
        await Assert.ThrowsAsync<InvalidDataException>(() => SqlCopy.Export(raft.System, next));
        Assert.IsType<WriteMessageSuccess>(Assert.Single(await target.TryWrite("gone", 4, "d")));
        Assert.Equal("d", Assert.Single(await target.AllEvents(Offset.Sequence(1509))).Event);
        await Task.WhenAll(source.System.Terminate(), raft.System.Terminate(), target.System.Terminate());
    }

    private async Task<JournalProbe> ImportLoose(string journal, string snapshots)
    {
        var known = $"akka.actor.serializers.loose = \"{typeof(LooseSerializer).FullName}, Raft.Specs\"";
        var file = NewFile;
        var source = systems.Start($"{known}\n{SqlPlugin.On(file, "serializer = loose")}");
        await source.Write("a", 1, new Note("bound"), new Loose(), new Loose());
        await source.Save("a", 1, new Loose());
        var raft = systems.Node($$"""
            {{known}}
            {{RaftPersistence.JournalId}}.serializer = {{journal}}
            {{RaftPersistence.SnapshotStoreId}}.serializer = {{snapshots}}
            """);
        using var database = Connect(file);
        await SqlCopy.Import(raft.System, database);
        return raft;
    }

    /// <summary>An event without a binding.</summary>
    private sealed record Loose;

    private sealed class LooseSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public const int Id = -4712;

        public override int Identifier => Id;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => [1];

        public override object FromBinary(byte[] bytes, Type type) => new Loose();
    }
}

public sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute() => Skip = PostgresServer.Programs is null ? "PostgreSQL is not installed." : null;
}
