using System.ComponentModel.DataAnnotations.Schema;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Reporting;

[Table("orders")]
public sealed record OrderRow([property: Column("_key")] Guid Id, string Customer, decimal Net, DateTime Placed);

public sealed class Reports(string file) : DbContext
{
    public DbSet<OrderRow> Orders => Set<OrderRow>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.UseSqlite($"Data Source={file};Mode=ReadOnly;Pooling=False");

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        configurationBuilder.Properties<Enum>().HaveConversion<string>();
        configurationBuilder.Properties<TimeSpan>().HaveConversion<Seconds>();
        configurationBuilder.Properties<decimal>().HaveConversion<FifteenDigits>();
        configurationBuilder.Properties<ulong>().HaveConversion<decimal>();
    }

    private sealed class Seconds() : ValueConverter<TimeSpan, double>(
        time => time.TotalSeconds, seconds => new TimeSpan((long)Math.Round(seconds * TimeSpan.TicksPerSecond)));

    // SQLite can print 12.63 as 12.630000000000001. Only its 64-bit integers have more than 15 exact digits.
    private sealed class FifteenDigits() : ValueConverter<decimal, decimal>(
        number => number,
        read => decimal.IsInteger(read) && Math.Abs(read) <= long.MaxValue
            ? read
            : decimal.Parse(read.ToString("G15", null), NumberStyles.Float, null));
}
