using System.Text;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables;
using Raft.Testing;
using Raft.Testing.Schema;

namespace Raft.Specs.InProcess.Tables.Catalog;

public sealed class SchemaFileSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("schema");

    public SchemaFileSpecs() => Accept(Of<First>());

    [Flags]
    private enum Days
    {
        Sat = 1,
        Sun = 2,
        Weekend = Sat | Sun,
        All = ~0,
    }

    private string FilePath => Path.Combine(_folder, "orders.schema");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_file_has_a_line_for_each_name_and_no_number_that_two_branches_would_both_change()
    {
        Accept(Of<Added>());

        Assert.EndsWith(
            """
            @version: 1

            items: map
              key: Int32
              value: record
                Customer: String
                Cents: Int64 was=["Int32"]
                Vat: Int32 default=19 added=1
              index: plain of=["Customer"]

            command:act: record

            reply:query:ask: Boolean

            reply:query:ask-slowly: Boolean

            """.ReplaceLineEndings("\n"),
            File.ReadAllText(FilePath));
    }

    [Fact]
    public void A_sound_change_fails_until_it_is_accepted_and_a_removal_needs_its_line()
    {
        Assert.Matches("RAFT_SCHEMA=accept(.|\n)*\\+ +Vat: Int32", Refusal(Of<Added>()));

        Accept(Of<Added>());

        Compare(Of<Added>());
        Assert.Contains("Write Unrelated(\"items.Vat\")", Refusal(Of<First>()));
        Accept(Of<First>((release, _) => release.Lacks("items.Vat")));
    }

    [Fact]
    public void A_removed_name_comes_back_only_on_purpose()
    {
        Accept(Of<Added>());
        Accept(Of<First>((release, _) => release.Lacks("items.Vat")));

        Assert.Contains("Revive(\"items.Vat\")", Refusal(Of<Added>()));
        Accept(Of<Added>((release, _) => release.Revives("items.Vat")));
    }

    [Fact]
    public void Another_function_needs_another_version()
    {
        Accept(Of<First>((release, items) =>
            release.Migrates(items, (First old) => old with { Cents = old.Cents * 10 }, row => row)));

        Assert.Contains("Write Succeeds(2)", Refusal(Of<First>((release, items) =>
            release.Migrates(items, (First old) => old with { Cents = old.Cents * 100 }, row => row))));
    }

    [Fact]
    public void A_new_command_with_the_same_id_must_say_whether_it_continues_an_old_one()
    {
        Accept(Of<First>((release, _) => release.On((Pay _) => 0)));

        Assert.Contains("Continues = \"pay\"", Refusal(Beside<Charge>()));
        Accept(Beside<Settle>());

        static Func<RaftTableMachine> Beside<TNew>()
            where TNew : IRaftCommand<int> => Of<First>((release, _) =>
            {
                release.On((Pay _) => 0);
                release.On((TNew _) => 0);
            });
    }

    [Fact]
    public void A_careless_edit_gets_the_message_of_a_node_and_cannot_be_accepted()
    {
        var before = File.ReadAllText(FilePath);

        var refused = Assert.Throws<RaftCatalogException>(() => Accept(Of<Decimals>()));

        Assert.Contains("'items.Cents' is stored, and this release lacks it and adds Amount", refused.Message);
        Assert.Equal(before, File.ReadAllText(FilePath));
    }

    [Fact]
    public void An_edited_default_needs_its_first_one()
    {
        Accept(Of<Added>());

        Assert.Contains("FirstDefault(\"items.Vat\", 19)", Refusal(Of<Raised>()));
        Compare(Of<Raised>((release, _) => release.Began("items.Vat", 19)));
    }

    [Fact]
    public void Both_records_of_a_migration_are_checked_until_its_line_is_replaced()
    {
        Accept(Migrating<First, Decimals>());
        Compare(Migrating<First, Decimals>());

        Assert.Contains("give it the version 3", Refusal(Migrating<Decimals, Decimals>()));
        Assert.Contains("If no group has activated version 2 yet", Refusal(Migrating<First, First>()));
        Assert.Contains("Version 2 is active", Refusal(Of<Decimals>()));
        Accept(Of<Decimals>((release, _) => release.Follows(2)));
        Assert.DoesNotContain("Cents", File.ReadAllText(FilePath));
        Assert.Contains("would never run", Refusal(Migrating<First, Decimals>()));
    }

    [Fact]
    public void What_an_activation_would_refuse_fails_too()
    {
        Accept(Of<Added>());

        Assert.Contains("'items.Vat' is stored, and First lacks it", Refusal(Migrating<First, Decimals>()));
    }

    [Fact]
    public void Every_kind_of_type_reads_back_also_as_Windows_saves_it_and_with_a_comment()
    {
        var release = Of<First>((one, _) => one.Has<(int Shop, Guid Id), Varied>("varied"));
        Accept(release);
        var text = File.ReadAllText(FilePath);

        File.WriteAllText(FilePath, $"{text}# ours\n".Replace("\n", " \r\n"), new UTF8Encoding(true));

        Compare(release);
        Assert.Equal(text, string.Join('\n', SchemaFile.Write(SchemaFile.Read(text.Split('\n')))) + '\n');
    }

    [Fact]
    public void A_damaged_file_gives_one_clear_error()
    {
        var release = Of<First>((one, _) => one.Has<(int Shop, Guid Id), Varied>("varied"));
        Accept(release);
        var lines = File.ReadAllLines(FilePath);
        File.WriteAllLines(FilePath, [.. lines[..5], "<<<<<<< HEAD", .. lines[5..]]);
        Assert.Contains("line 6 cannot be read: it has a conflict of a merge", Refusal(release));

        foreach (var random in Enumerable.Range(1, 300).Select(seed => new Random(seed)))
        {
            var (text, other) = (string.Join('\n', lines), lines[random.Next(lines.Length)]);
            var at = random.Next(text.Length);
            var inserted = ((string[])["", $"\n{other}\n", " ", ":", "=", "\"", "?", "[", "1", "\n"])[random.Next(10)];
            File.WriteAllText(FilePath, text[..at] + inserted + text[Math.Min(text.Length, at + random.Next(12))..]);
            var thrown = Record.Exception(() => Compare(release));
            Assert.True(thrown is null or RaftCatalogException, $"{thrown}\n{File.ReadAllText(FilePath)}");
        }
    }

    private static Func<RaftTableMachine> Of<TRow>(Action<OpenTables, RaftTable<int, TRow>>? more = null)
        where TRow : notnull => () => new OpenTables(release =>
        {
            var items = release.Has<int, TRow>();
            more?.Invoke(release, items);
        });

    private static Func<RaftTableMachine> Migrating<TOld, TRow>()
        where TOld : notnull
        where TRow : notnull =>
        Of<TRow>((release, items) => release.Migrates(items, (TOld _) => default!, _ => default!));

    private void Accept(Func<RaftTableMachine> release) => RaftCatalog.CompareSchema(FilePath, release, accepts: true);

    private void Compare(Func<RaftTableMachine> release) => RaftCatalog.CompareSchema(FilePath, release, false);

    private string Refusal(Func<RaftTableMachine> release) =>
        Assert.Throws<RaftCatalogException>(() => Compare(release)).Message;

    private sealed record First([RaftIndex] string Customer, int Cents);

    private sealed record Added([RaftIndex] string Customer, long Cents, int Vat = 19);

    private sealed record Raised([RaftIndex] string Customer, long Cents, int Vat = 21);

    private sealed record Decimals([RaftIndex] string Customer, decimal Amount);

    [RaftType("pay")]
    private sealed record Pay([RaftOnce] string Id) : IRaftCommand<int>;

    [RaftType("charge")]
    private sealed record Charge([RaftOnce] string Id) : IRaftCommand<int>;

    [RaftType("settle")]
    private sealed record Settle([RaftOnce(Continues = "pay")] string Id) : IRaftCommand<int>;

    private abstract record Payment;

    [RaftType("by-card")]
    private sealed record Card(string Number) : Payment;

    [RaftIndex(nameof(Text), nameof(Day), Unique = true)]
    private sealed record Varied(
        RaftMap<string, RaftList<Varied>> Below, (int Low, int High) Range, Payment? Paid, DateOnly? Day, Days Days,
        [property: JsonPropertyName("größe: x")] RaftSet<int> Sizes, string Text = "a \"b\" c=d # e");
}
