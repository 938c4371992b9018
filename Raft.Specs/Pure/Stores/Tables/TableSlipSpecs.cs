using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.Tables;

/// <summary>What a plausible slip declares either works as its author expects, or is refused.</summary>
public sealed class TableSlipSpecs : TableBench
{
    private interface IRepeatable
    {
        [RaftOnce]
        string Id { get; }
    }

    [Fact]
    public void A_fill_that_overwrites_sees_the_stored_value_and_must_not_change_its_own_result()
    {
        Load(Deploy<Contact>(), 2, _ => new("Ana"));
        var items = DeployFill(email => email + "!");
        Activate();
        FinishChores();
        Assert.Contains("changes its own result", Engine.Symptoms.Single().Detail);
        Assert.Equal("Ana", Read(() => items[1].Email));

        items = DeployFill(email => email?.ToUpperInvariant());
        ClockMs += 60_000;
        FinishChores();

        Assert.Equal("ANA", Read(() => items[2].Email));

        RaftTable<int, Contact> DeployFill(Func<string?, string?> change) => Deploy<Contact>((release, table) =>
            release.Fills(table, row => row.Email, (_, row) => change(row.Email), overwrite: true));
    }

    [Fact]
    public void The_recipe_for_another_type_keeps_each_value_through_a_rollback_and_a_late_activation()
    {
        Load(Deploy<OldInvoice>(), 3, _ => new(5));
        var items = DeployFill();
        Load(items, 2, key => items[key].WithTotal(12.75m));
        var old = Deploy<OldInvoice>();
        Load(old, 2, key => key == 1 ? new(7) : old[key]);

        items = DeployFill();
        Activate();
        FinishChores();

        Assert.Equal([7, 12.75m, 5], Read(() => items.Seek().Select(item => item.Value.Amount).ToArray()));

        RaftTable<int, Invoice> DeployFill() => Deploy<Invoice>((release, table) =>
            release.Fills(table, row => row.Amount, (_, row) => row.Total, overwrite: true));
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
        Assert.Contains("would ignore a unique", Refusal(release => release.Has<int, Party>()));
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

    private sealed record OldInvoice(int Net);

    private sealed record Invoice(int Net, decimal? Amount = null)
    {
        public decimal Total => Amount is { } amount && (int)amount == Net ? amount : Net;

        public Invoice WithTotal(decimal total) => this with { Amount = total, Net = (int)total };
    }

    private abstract record Base(string Id);

    [RaftType("derived")]
    private sealed record Derived([RaftOnce] string Id) : Base(Id), IRaftCommand<int>;

    [RaftType("implementing")]
    private sealed record Implementing(string Id) : IRepeatable, IRaftCommand<int>;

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
