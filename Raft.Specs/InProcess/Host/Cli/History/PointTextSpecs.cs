using System.Globalization;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Host.Cli;

namespace Raft.Specs.InProcess.Host.Cli.History;

/// <summary>The ways to write a moment.</summary>
public sealed class PointTextSpecs
{
    [Theory]
    [InlineData("2027-01-31T14:05Z")]
    [InlineData("2027-01-31t14:05:00z")]
    [InlineData("2027-01-31 14:05 UTC")]
    [InlineData("2027-01-31 15:05:00.000+01:00")]           // the log of a node
    [InlineData("2027-01-31 15:05:00+01")]                  // PostgreSQL
    [InlineData("2027-01-31 19:35:00 +0530")]               // git
    [InlineData("2027-01-31 09:05:00 GMT\u22125")]          // the dashboard
    [InlineData("2027-01-31T14:05:00.000000000Z")]          // kubectl logs
    [InlineData("[01/31/2027 14:05:00.000Z]")]              // Akka.NET's log
    [InlineData("20270131T140500000Z")]                     // the name of a file
    [InlineData("2027-01-31T15:05:00,000000000+01:00")]     // date -Ins
    [InlineData("2027-01-31 15:05:00.000 +0100 CET")]       // Go
    [InlineData("2027-01-31T15:05+01:00[Europe/Paris]")]    // Java
    [InlineData("[31/Jan/2027:15:05:00 +0100]")]            // Apache and nginx
    [InlineData("Sun, 31 Jan 2027 14:05:00 GMT")]
    [InlineData("Sun Jan 31 14:05:00 UTC 2027")]
    public void The_usual_spellings_mean_the_same_time(string text) => Assert.Equal(
        new DateTimeOffset(2027, 1, 31, 14, 5, 0, TimeSpan.Zero).ToUnixTimeMilliseconds(), PointText.Read(text).UtcMs);

    [Theory]
    [InlineData("2027-01-31 14:05", "needs its zone")]
    [InlineData("2027-01-31 14:05 CST", "needs its zone")]
    [InlineData("14:05Z", "a date and a time")]
    [InlineData("2027-01-31", "a date and a time")]
    [InlineData("01/02/2027 14:05:00 +01:00", "a date and a time")]
    [InlineData("2027-02-30T14:05Z", "a date and a time")]
    [InlineData("2027-01-31T14:05+25:00", "offset")]
    [InlineData("", "a date and a time")]
    public void A_text_that_could_mean_several_times_or_none_is_refused(string text, string advice) =>
        Assert.Contains(advice, Assert.Throws<FormatException>(() => PointText.Read(text)).Message);

    [Fact]
    public void Numbers_are_positions() => Assert.Equal([17, 4], PointText.Read("17,4").Positions);

    [Fact]
    public void Any_time_reads_back_and_a_changed_text_is_a_time_or_one_clear_error()
    {
        var random = new Random(1);
        for (var left = 5000; left > 0; left--)
        {
            var time = DateTimeOffset.FromUnixTimeSeconds(random.NextInt64(1L << 26, 1L << 32))
                .ToOffset(TimeSpan.FromMinutes(15 * random.Next(-48, 57)));
            var ms = time.ToUnixTimeMilliseconds();
            string[] texts =
                [RestorePoint.TextOf(ms), Numbering.TextOf(time), time.ToString("O", CultureInfo.InvariantCulture)];
            Assert.All(texts, text => Assert.Equal(ms, PointText.Read(text).UtcMs));

            var changed = texts[random.Next(3)].ToCharArray();
            changed[random.Next(changed.Length)] = " 09:+-TZ,.\n\u0663"[random.Next(12)];
            Assert.True(Record.Exception(() => PointText.Read(new(changed))) is null or FormatException);
        }
    }
}
