using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.Corrections;

/// <summary>Files as editors, shells and sqlite3 save them, and damaged ones.</summary>
public sealed class CorrectionFileSpecs
{
    private const string Sound = """{"rows":[{"table":"t","key":1,"before":{"A":1},"after":null}]}""";

    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32,
    ];

    private static readonly string[] Texts = ["", "a b", " }{ ", "\"", "\\", "\\\"", "é😀", "\r\n", "\u2028", "\ufeff"];

    [Fact]
    public void Any_lines_read_back_in_any_encoding_and_layout_with_their_numbers()
    {
        for (var seed = 1; seed <= 300; seed++)
        {
            var random = new Random(seed);
            var lines = Enumerable.Range(0, random.Next(1, 5)).Select(_ => AnyLine(random)).ToList();
            var (end, encoding) = (Pick(random, ["\n", "\r\n", "\r"]), Pick(random, Encodings));
            var (text, numbers) = (new StringBuilder(), new List<int>());
            foreach (var line in lines)
            {
                text.Append(Pick(random, ["", "", " \t", "\n", "\n\n", "\ufeff"]));
                numbers.Add(1 + text.ToString().Count(letter => letter == '\n'));
                var indented = JsonNode.Parse(line.Write().Span)!.ToJsonString(new() { WriteIndented = true });
                text.Append(random.Next(2) == 0 ? indented.ReplaceLineEndings("\n") : TextOf(line)).Append('\n');
            }

            var saved = text.ToString().TrimEnd('\n').Replace("\n", end) + Pick(random, ["", end, $"{end}\u001a"]);
            var read = Read(new Trickle([.. encoding.Preamble, .. encoding.GetBytes(saved)], random)).Lines.ToList();

            Assert.Equal(numbers, read.Select(line => line.Number));
            foreach (var (one, other) in lines.Zip(read.Select(line => line.Correction)))
            {
                Assert.True(JsonNode.DeepEquals(JsonNode.Parse(TextOf(one)), JsonNode.Parse(TextOf(other))));
                Assert.Equal(CorrectionJson.IdOf(one, 1), CorrectionJson.IdOf(other, 1));
            }
        }
    }

    /// <summary>The reference is the framework's parser, on the bytes as they are.</summary>
    [Fact]
    public void A_damaged_line_is_refused_by_its_number_or_read_as_what_it_says()
    {
        var refused = 0;
        for (var seed = 1; seed <= 3000; seed++)
        {
            var random = new Random(seed);
            var bytes = AnyLine(random).Write().ToArray().ToList();
            var (at, isCut) = (random.Next(1, bytes.Count - 1), random.Next(4) == 0);
            bytes.RemoveRange(at, isCut ? bytes.Count - at : random.Next(2));
            if (!isCut)
                bytes.Insert(at, random.Next(2) == 0 ? (byte)random.Next(256) : (byte)Pick(random, [.. " {}\"\\,:"]));
            try
            {
                var file = Read(new MemoryStream([.. Encoding.UTF8.GetBytes(Sound + "\n"), .. bytes]));
                Assert.Equal(
                    CorrectionJson.IdOf(Correction.Read(bytes.ToArray()), 1),
                    CorrectionJson.IdOf(file.Lines.Last().Correction, 1));
                Assert.False(isCut);
            }
            catch (FormatException wrong)
            {
                Assert.Matches("^line 2: |^line 1: it, or the text just after it, is not", wrong.Message);
                refused++;
            }
        }

        Assert.InRange(refused, 2000, 2900);
    }

    [Theory]
    [InlineData(",\"after\":null", "", "needs \"before\" and \"after\"")]
    [InlineData("\"after\"", "\"After\"", "has no field \"After\"")]
    [InlineData("\"key\":1", "\"key\":1,\"key\":2", "Duplicate")]
    [InlineData("\"A\":1", "\"A\":1,\"A\":2", "Duplicate")]
    [InlineData("\"key\":1", "\"key\":1 2", "not valid JSON")]
    [InlineData("\"A\"", "\"\\ud800\"", "not valid JSON")]
    [InlineData("\"key\":1", "\"key\":null", "needs \"key\"")]
    [InlineData("{\"rows\"", "{\"shard\":0,\"rows\"", "whole number from 1")]
    [InlineData(Sound, "{\"rows\":[]}", "it needs \"rows\"")]
    [InlineData(Sound, $"[{Sound}]", "an array")]
    [InlineData(Sound, $"{Sound}|5", "only one column")]
    [InlineData(Sound, "json_object('rows', 1)", ".headers off")]
    [InlineData(Sound, "\"{\"\"rows\"\":[]}\"", ".mode list")]
    public void A_mistake_is_named_with_its_line(string part, string edit, string why)
    {
        var refusal = Refusal($"{Sound}\r\n\r\n{Sound.Replace(part, edit)}\r\n{Sound}");

        Assert.StartsWith("line 3: ", refusal);
        Assert.Contains(why, refusal);
    }

    [Fact]
    public void An_empty_file_and_one_in_a_code_page_are_refused()
    {
        Assert.Equal("it has no corrections", Refusal(" \n"));
        Assert.Contains("not valid UTF-8", Assert.Throws<FormatException>(
            () => Read(new MemoryStream(Encoding.Latin1.GetBytes(Sound.Replace("A", "é"))))).Message);
    }

    [Fact]
    public void Invalid_bytes_are_refused_in_each_encoding_and_never_replaced() => Assert.All(Encodings, encoding =>
    {
        var parts = Sound.Split('A').Select(part => encoding.GetBytes(part)).ToList();
        var invalid = Enumerable.Repeat((byte)0xDC, encoding.GetByteCount("A"));
        byte[] file = [.. encoding.Preamble, .. parts[0], .. invalid, .. parts[1]];

        Assert.Contains("not valid UTF-8", Assert.Throws<FormatException>(() => Read(new MemoryStream(file))).Message);
        Assert.Throws<FormatException>(() => StrictText.Decode(file, _ => new FormatException()));
    });

    [Fact]
    public void A_line_has_a_limit_for_its_size_and_its_depth()
    {
        Assert.Contains("more than 4 MiB", Refusal(Sound.Replace("A", new string('a', Correction.MaxBytes))));
        Assert.Contains("depth", Refusal(Sound.Replace("null", new string('[', 400) + new string(']', 400))));
    }

    [Fact]
    public void A_line_for_a_set_needs_one_of_its_shards_or_a_routing_key()
    {
        var shards = new CorrectedShards(3, key => key.Length);

        Assert.Contains("Add \"shard\"", Refusal(Sound, shards));
        Assert.Contains("the set has 3", Refusal(Sound.Insert(1, "\"shard\":4,"), shards));
        Assert.Equal(
            [3, 2],
            Read(StreamOf(Sound.Insert(1, "\"shard\":3,") + Sound.Insert(1, "\"routingKey\":\"ab\",")), shards).Lines
                .Select(line => line.Shard));
    }

    /// <summary>Another id would make a later version apply the lines of an earlier one again.</summary>
    [Fact]
    public void The_id_of_a_line_never_changes()
    {
        var line = """{"note":"n","rows":[{"table":"t","key":"\ud800","before":{"B":[true],"A":1.0},"after":null}]}""";
        var id = CorrectionJson.IdOf(Correction.Read(Encoding.UTF8.GetBytes(line)), shard: 2);

        Assert.Equal("abb0f8d0794ec7329ad1fefddfeb2894", $"{id:x32}");
    }

    private static MemoryStream StreamOf(string text) => new(Encoding.UTF8.GetBytes(text));

    private static CorrectionFile Read(Stream file, CorrectedShards? shards = null) =>
        CorrectionFile.Read(file, new MemoryStream(), shards);

    private static string Refusal(string text, CorrectedShards? shards = null) =>
        Assert.Throws<FormatException>(() => Read(StreamOf(text), shards)).Message;

    private static string TextOf(Correction line) => Encoding.UTF8.GetString(line.Write().Span);

    private static T Pick<T>(Random random, T[] all) => all[random.Next(all.Length)];

    private static Correction AnyLine(Random random)
    {
        var rows = Enumerable.Range(0, random.Next(1, 3)).Select(_ => new CorrectedRow("t", Value(), Row(), Row()));
        return new([.. rows])
        {
            Shard = random.Next(2) == 0 ? null : random.Next(1, 9),
            History = Pick(random, [null, "0123456789abcdef"]),
            Version = random.Next(2) == 0 ? null : random.Next(1, 9),
            Note = Pick<string?>(random, [null, .. Texts]),
        };

        JsonElement? Row() => random.Next(3) == 0 ? null : Value();

        JsonElement Value() => JsonElement.Parse(Json(depth: 2));

        string Json(int depth) => random.Next(depth > 0 ? 4 : 2) switch
        {
            0 => Pick(random, ["0", "-1.50", "1e400", "123456789012345678901234567890", "true"]),
            1 => JsonSerializer.Serialize(Pick(random, Texts)).Replace("\\u00E9\\uD83D\\uDE00", "é😀"),
            2 => $"[{Json(depth - 1)},null,{Json(depth - 1)}]",
            _ => $"{{\"b\":{Json(depth - 1)},{JsonSerializer.Serialize(Pick(random, Texts))}:{Json(depth - 1)}}}",
        };
    }

    /// <summary>Returns a few bytes at a time, as a pipe may.</summary>
    private sealed class Trickle(byte[] bytes, Random random) : MemoryStream(bytes)
    {
        public override int Read(byte[] buffer, int offset, int count) =>
            base.Read(buffer, offset, Math.Min(count, random.Next(4, 12)));
    }
}
