using System.Buffers.Text;
using System.Numerics;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Typed;

/// <summary>A token comes back from a browser, perhaps much later, and perhaps changed.</summary>
public sealed class PageTokenSpecs
{
    private static readonly RaftSet<string> Teams = ["team.a", "team.b"];

    private static readonly RaftMap<int, Mail> Mails =
        new(Enumerable.Range(0, 9).Select(id => KeyValuePair.Create(id, new Mail($"{id / 3}", $"{id / 3}"))));

    [Fact]
    public void A_page_continues_after_an_item_that_is_gone_and_within_limits_that_have_moved()
    {
        var token = Mails.Seek().Page(2).Next;

        Assert.Equal([2, 3], Mails.Remove(1).Remove(0).Seek().Page(2, token).Select(item => item.Key).Items);
        Assert.Equal([5, 6], Mails.Seek().From(5).Page(2, token).Select(item => item.Key).Items);
        Assert.Empty(Mails.Seek().Before(1).Page(2, token).Items);
        Assert.Equal(token, Mails.Seek().Page(2, "").Next);
        Assert.All([0, 10_001], size => Assert.Throws<ArgumentOutOfRangeException>(() => Mails.Seek().Page(size)));
    }

    [Fact]
    public void A_token_fits_no_other_index_direction_selection_or_type_of_key()
    {
        var token = Mails.Seek(mail => mail.To).At("1").Page(1).Next;

        Assert.Throws<InvalidPageTokenException>(() => Mails.Seek(mail => mail.From).At("1").Page(1, token));
        Assert.Throws<InvalidPageTokenException>(() => Mails.Seek(mail => mail.To).Descending().Page(1, token));
        Assert.Throws<InvalidPageTokenException>(() => Mails.Seek(mail => mail.To).At("2").Page(1, token));
        Assert.Throws<InvalidPageTokenException>(() => Mails.Seek().Page(1, token));
        Assert.Throws<InvalidPageTokenException>(() => new RaftMap<long, Mail>([]).Seek(one => one.To).Page(1, token));
    }

    [Theory]
    [InlineData("team.", "team")]
    [InlineData("team", "team.")]
    [InlineData("", "team")]
    public void A_token_fits_no_other_prefix_but_one_that_names_none_stays_valid(string own, string other)
    {
        using var query = new StateScope(new Cafe(1).Handlers, 0L, PendingWork.Empty, null) { IsQuery = true };
        var names = Teams.Seek();
        var token = names.StartingWith(own).Page(1).Next;

        Assert.Equal(["team.b"], names.StartingWith(own).Page(1, token).Items);
        Assert.Throws<InvalidPageTokenException>(() => names.StartingWith(other).Page(1, token));
        Assert.Equal(["team.b"], names.StartingWith(own).Page(1, names.Page(1).Next).Items);
    }

    [Fact]
    public void A_command_gets_the_token_that_it_always_got()
    {
        var plain = Teams.Seek().Page(1).Next;
        Assert.Equal(plain, Teams.Seek().StartingWith("team").Page(1).Next);       // as in a TypedMachine

        using var command = new StateScope(new Cafe(1).Handlers, 0L, PendingWork.Empty, default(CommandContext));

        Assert.Equal(plain, Teams.Seek().StartingWith("team").Page(1).Next);
    }

    [Fact]
    public void A_token_keeps_its_format_and_survives_new_names_in_the_code()
    {
        RaftMap<int, Letter> letters = [new(3, new("1")), new(4, new("1"))];

        var token = Mails.Seek(mail => mail.To).At("1").Page(1).Next;

        Assert.Equal("q8m-qwEBAyIxIgEBMw", token);
        Assert.Equal(4, letters.Seek(letter => letter.Receiver).Page(5, token).Items.Single().Key);
    }

    [Fact]
    public void Every_kind_of_key_comes_back_from_a_token()
    {
        PagesOneByOne(null, "", "\ud800", "ä/+&", new string('x', 100_000));
        PagesOneByOne(double.NaN, double.NegativeInfinity, double.Epsilon, 0.1, 1);
        PagesOneByOne('\0', '\ud800', '\uffff');
        PagesOneByOne(DateTime.MinValue, new DateTime(1, DateTimeKind.Local), DateTime.UnixEpoch, DateTime.MaxValue);
        PagesOneByOne(DayOfWeek.Monday, (DayOfWeek)99, DayOfWeek.Friday);
        PagesOneByOne<RaftBytes>([], [0], [255]);
        PagesOneByOne(null, new Mail(null!, ""), new Mail("", ""), new Mail("a", ""));
        PagesOneByOne([.. Enumerable.Range(0, 2).Select(last => (
            true, 1.0m, Guid.AllBitsSet, BigInteger.Pow(7, 99), Int128.MinValue, TimeSpan.MaxValue, TimeOnly.MaxValue,
            DateOnly.MaxValue, DateTimeOffset.MaxValue, last))]);

        static void PagesOneByOne<T>(params T[] keys)
        {
            var set = new RaftSet<T>(keys);
            string? token = null;
            foreach (var key in set)
            {
                (var items, token) = set.Seek().Page(1, token);
                Assert.Equal([key], items);
                Assert.Matches("^[A-Za-z0-9_-]*$", token ?? "");
            }
        }
    }

    [Fact]
    public void A_damaged_token_is_refused()
    {
        var random = new Random(1);
        var token = Mails.Seek().Page(1).Next!;

        for (var round = 0; round < 500; round++)
        {
            var at = random.Next(1, token.Length - 1);
            var damaged = token[..at] + random.GetString("z-=% é\ud800", random.Next(3)) + token[(at + 1)..];
            Assert.Throws<InvalidPageTokenException>(() => Mails.Seek().Page(1, damaged));
            Assert.Throws<InvalidPageTokenException>(() => Mails.Seek().Page(1, damaged[..at]));
        }
    }

    [Fact]
    public void A_forged_token_with_a_right_checksum_is_refused_or_stays_within_the_range()
    {
        var random = new Random(1);
        var range = Mails.Seek(mail => mail.To).At("1");
        var order = Crc32C.Of("TO:(ITEM1 String,ITEM2 Int32)"u8);
        var accepted = 0;

        for (var round = 0; round < 1000; round++)
        {
            var body = Base64Url.DecodeFromChars(range.Page(1).Next)[sizeof(uint)..];
            body[random.Next(body.Length)] = random.GetItems<byte>([0, 1, 2, 127, 255, .. "029\"["u8], 1)[0];
            var forged = Base64Url.EncodeToString([.. BitConverter.GetBytes(Crc32C.Append(order, body)), .. body]);
            if (Record.Exception(() => Assert.Empty(range.Page(9, forged).Items.Except(range))) is { } refusal)
                Assert.IsType<InvalidPageTokenException>(refusal);
            else
                accepted++;
        }

        Assert.InRange(accepted, 1, 500);
    }

    private sealed record Mail([RaftIndex] string From, [RaftIndex] string To);

    private sealed record Letter([property: RaftIndex, JsonPropertyName("To")] string Receiver);
}
