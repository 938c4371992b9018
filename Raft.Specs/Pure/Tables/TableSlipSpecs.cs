using System.Diagnostics.CodeAnalysis;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>What a plausible slip declares either works as its author expects, or is refused.</summary>
public sealed class TableSlipSpecs : TableBench
{
    private enum Plan { Basic, Default = Basic }

    private interface IRepeatable
    {
        [RaftOnce]
        string Id { get; }
    }

    [Fact]
    public void An_initial_value_is_a_default_only_if_it_depends_on_nothing()
    {
        Deploy<Sale<int>>();

        var row = Engine.Schema.Root.Find("items")!.Parts[1];

        Assert.Equal(
            ["Notes", "Cleared", "Fee", "Day", "Tags", "Unset"],
            row.Parts.Where(part => part.Default is not null).Select(part => part.Name));
    }

    [Fact]
    public void A_value_that_a_constructor_passes_to_its_base_or_sets_under_a_condition_is_no_default()
    {
        Deploy<Export>();

        Assert.All(Engine.Schema.Root.Find("items")!.Parts[1].Parts, part => Assert.Null(part.Default));
    }

    [Fact]
    public void A_second_constructor_does_not_take_a_property_its_default()
    {
        Deploy<Shelf>();

        Assert.Equal("3", Engine.Schema.Root.Find("items")!.Parts[1].Parts.Single().Default);
    }

    [Fact]
    public void No_handler_runs_after_hot_reload_has_changed_a_row()
    {
        var items = Deploy<Reloaded>();

        HotReload.UpdateApplication([typeof(Reloaded)]);

        Assert.Contains("Restart the process", NeedsUpgrade(() => Do(() => items.Set(1, new(1)))));
        Assert.Contains("Restart the process", NeedsUpgrade(() => Read(() => items.Count)));
    }

    [Fact]
    public void A_row_whose_constructor_checks_its_arguments_can_gain_properties()
    {
        Load(Deploy<Contact>(), 1, _ => new("ana"));

        var items = Deploy<CheckedContact>();

        Assert.Equal((null, 1, 2, 3), Read(() => (items[1].Age, items[1].Rank, items[1].Tries, items[1].Days)));
    }

    [Fact]
    public void A_request_id_counts_also_if_a_base_record_or_an_interface_declares_its_property()
    {
        var runs = 0;
        Deploy(release =>
        {
            release.On((Derived _) => ++runs);
            release.On((Implementing _) => ++runs);
        });

        Assert.Equal((1, 1), (Send(new Derived("a")), Send(new Derived("a"))));
        Assert.Equal((2, 2), (Send(new Implementing("a")), Send(new Implementing("a"))));
    }

    [Fact]
    public void A_request_id_with_a_forgotten_part_fails()
    {
        Deploy(release => release.On((OfTenant _) => 0));

        Assert.All(
            ((string?, Guid)[])[("a", Guid.Empty), ("", Guid.AllBitsSet), (null, Guid.AllBitsSet)],
            id => Assert.Contains("is empty", Fails(() => Send(new OfTenant(id)))));
    }

    [Fact]
    public void A_declaration_that_would_be_ignored_or_hide_an_edit_is_refused()
    {
        Assert.Contains("would not protect", Refusal(release => release.On((Wrapping _) => 0)));
        Assert.Contains("would ignore a unique", Refusal(release => release.Has<int, Visit>()));
        Assert.Contains("would ignore a unique", Refusal(release =>
        {
            release.Has<int, Party>();
            release.Has<int, Firm>("firms");
        }));
        Assert.Contains("would ignore a unique", Refusal(release => release.Has<(Login, int), int>()));
        Assert.Contains("can run twice", Refusal(release => release.Runs((Charge _) => { })));
        Assert.Contains("two names for one number", Refusal(release => release.Has<int, Plan>()));
        Assert.Contains("could swap", Refusal(release => release.Has<int, (int Sold, int Left)>()));
        Assert.Contains("would hide a rename", Refusal(release =>
        {
            release.Has<int, Contact>();
            release.Lacks("items.Email");
        }));
        Deploy<Visit>((release, _) => release.Has<int, Login>("logins"));

        static string Refusal(Action<OpenTables> declare) =>
            Assert.Throws<InvalidOperationException>(() => new OpenTables(declare).Engine).Message;
    }

    private sealed record Contact(string? Email = null);

    private sealed record CheckedContact
    {
        public CheckedContact(string email)
        {
            ArgumentException.ThrowIfNullOrEmpty(email);
            Tries = 2;
            if (email.Length > 100)
                throw new ArgumentException("too long", nameof(email));
            Days = 3;
            Email = email.Trim();
        }

        public string? Email { get; init; }

        public int? Age { get; init; }

        public int Rank { get; init; } = 1;

        public int Tries { get; init; }

        public int Days { get; init; }
    }

    private abstract record Taxed(int Vat);

    private sealed record Export : Taxed
    {
        public Export(string country)
            : base(country == "DE" ? 19 : 0)
        {
            Country = country;
            if (country == "DE")
            {
                Days = 2;
                IsNear = true;
            }
        }

        public string Country { get; init; }

        public int Days { get; init; }

        public bool IsNear { get; init; }
    }

    private sealed record Shelf()
    {
        public Shelf(int boards)
            : this() => Boards = boards;

        public int Boards { get; init; } = 3;
    }

    private sealed record Reloaded(int Fee);

    private sealed record Sale<T>(
        string Country, int Count, RaftList<int>? Lines, RaftList<T>? Notes = null, int? Rate = null)
    {
        public RaftList<T>? Notes { get; init; } = Notes ?? [];

        public int? Rate { get; init; } = Rate ?? (Country == "DE" ? 19 : 0);

        public int Vat { get; init; } = Country switch { "DE" => 19, _ => 0 };

        [SuppressMessage("Performance", "CA1805", Justification = "This compiles to another instruction.")]
        public int? Cleared { get; init; } = null;

        public decimal Fee { get; init; } = 1.5m;

        public bool IsLarge { get; init; } = Count > 1000;

        public int Total { get; } = Lines?.Sum(line => line * Count) ?? 0;

        public DateTime Made { get; init; } = DateTime.Today;

        public DateOnly Day { get; init; } = new(2020, 1, 1);

        public RaftList<string> Tags { get; init; } = [];

        public int? Unset { get; init; }

        public FileMode Unnamed { get; init; }
    }

    private abstract record Base(string Id);

    [RaftType("derived")]
    private sealed record Derived([RaftOnce] string Id) : Base(Id), IRaftCommand<int>;

    [RaftType("implementing")]
    private sealed record Implementing(string Id) : IRepeatable, IRaftCommand<int>;

    [RaftType("charge")]
    private sealed record Charge([RaftOnce] string Id) : IRaftEffect;

    [RaftType("wrapping")]
    private sealed record Wrapping(Implementing Inner) : IRaftCommand<int>;

    [RaftType("of-tenant")]
    private sealed record OfTenant([RaftOnce] (string? Tenant, Guid Id) Key) : IRaftCommand<int>;

    private sealed record Login([RaftIndex(Unique = true)] string Email);

    private sealed record Visit(Login By);

    private abstract record Party;

    [RaftType("firm")]
    private sealed record Firm([RaftIndex(Unique = true)] string TaxId) : Party;
}
