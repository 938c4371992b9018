using System.Globalization;

namespace Raft.Specs.Processes.Tables;

/// <summary>
/// Edits that change or endanger the past of a <c>RaftMachine</c>. Each is rolled out under load on three processes,
/// rebuilt from an empty disk, rolled back, and restored from a backup of the old release. Every acknowledged order
/// keeps its values.
/// </summary>
[Collection("processes")]
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class OrderServiceSpecs
{
    [Theory]
    [InlineData("VatPercent = 19", "VatPercent = 21")]
    [InlineData("RefundFee = 10m", "RefundFee = 12m")]
    [InlineData("Postage = 10m", "Postage = 20m")]
    [InlineData(
        "/*order*/", ", decimal Discount = 0", "/*place*/", ", decimal DiscountRate = 0", "/*new*/",
        ", net * place.DiscountRate")]
    [InlineData("Thanks", "Thank you", "ReminderFee = 10m", "ReminderFee = 12m")]
    [InlineData(
        "/*index*/", "[RaftIndex(nameof(Stage), nameof(Due))]", "Seek().Where(one => one.Value.Stage == Stage.Open)",
        "Seek(one => one.Stage, one => one.Due).Under(Stage.Open).Before(query.Before)")]
    public async Task An_edit_deploys_without_an_alarm(params string[] edits)
    {
        await using var shop = new OrderProcesses();
        var first = OrderService.Compile(shop.Folder);
        await shop.Found(first);

        await GoThrough(shop, first, OrderService.Compile(shop.Folder, edits));
    }

    [Fact]
    public async Task A_derived_property_is_refused_by_name_and_then_succeeds_as_a_migration()
    {
        await using var shop = new OrderProcesses();
        var first = OrderService.Compile(shop.Folder);
        await shop.Found(first);

        await shop.Start(
            2, OrderService.Compile(shop.Folder, "/*body*/", "public DateOnly LastDay { get; } = Due.AddDays(7);"));
        await shop.Reports(2, "Unhealthy The node's release would misread the tables. 'orders.LastDay' is new");
        await shop.Start(2, first);
        await GoThrough(shop, first, OrderService.Compile(
            shop.Folder, "/*order*/", ", DateOnly? LastDay = null", "/*new*/", ", due.AddDays(7)", "/*steps*/",
            "Migrate(2, orders, (Order old) => old with { LastDay = old.Due.AddDays(7) }, back: order => order);"));
        await shop.UnderLoad(() => shop.Operate("activate", "2"));

        await Wait.For("the migration is complete", () => shop.Operate("status"), status =>
            status.Error.Contains("Succeeds(2)"));
        Assert.All((await shop.Stored()).Values, order =>
            Assert.Equal(Day(order["due"]).AddDays(7), Day(order["lastDay"])));

        static DateOnly Day(object? text) => DateOnly.Parse($"{text}", CultureInfo.InvariantCulture);
    }

    private static async Task GoThrough(OrderProcesses shop, string first, string next)
    {
        await shop.UnderLoad(() => Task.CompletedTask);
        var (backup, saved) = (Path.Combine(shop.Folder, "orders.raft"), shop.Acknowledged.ToList());
        await shop.Operate("backup", backup);

        await shop.RollOut(next);
        await shop.Rebuild(1, next);
        await shop.RollOut(first);
        shop.Acknowledged = new(saved);
        await shop.Restore(backup, next);
    }
}
