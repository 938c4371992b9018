using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Protocol;

public class Crc32CSpecs
{
    [Theory]
    [InlineData("", 0x00000000u)]
    [InlineData("123456789", 0xE3069283u)]
    [InlineData("The quick brown fox jumps over the lazy dog", 0x22620404u)]
    public void The_checksum_equals_CRC_32C(string text, uint checksum) =>
        Assert.Equal(checksum, Crc32C.Of(Encoding.ASCII.GetBytes(text)));

    [Fact]
    public void The_checksum_can_be_computed_in_parts()
    {
        var bytes = new byte[5000];
        new Random(3).NextBytes(bytes);
        for (var cut = 0; cut <= bytes.Length; cut++)
            Assert.Equal(Crc32C.Of(bytes), Crc32C.Append(Crc32C.Of(bytes.AsSpan(0, cut)), bytes.AsSpan(cut)));
    }

    [Fact]
    public void Every_processor_computes_what_single_bytes_give()
    {
        var (bytes, expected) = (new byte[5000], ~0u);
        new Random(5).NextBytes(bytes);
        for (var end = 1; end < bytes.Length; end++)
        {
            Assert.Equal(~expected, Crc32C.Of(bytes.AsSpan(1..end)));
            Assert.Equal(~expected, Crc32C.Append<Crc32C.Anywhere>(0, bytes.AsSpan(1..end)));
            expected = System.Numerics.BitOperations.Crc32C(expected, bytes[end]);
        }
    }

    [Fact]
    public void A_checksum_can_be_moved_behind_other_bytes_without_reading_its_own()
    {
        var (bytes, random) = (new byte[300_000], new Random(4));
        random.NextBytes(bytes);
        for (var length = 0; length <= bytes.Length; length += 1 + random.Next(length))
        {
            var (one, other) = ((uint)random.NextInt64(), (uint)random.NextInt64());
            var appended = Crc32C.Append(one, bytes.AsSpan(0, length));

            Assert.Equal(Crc32C.Append(other, bytes.AsSpan(0, length)), Crc32C.Rebase(appended, one ^ other, length));
        }
    }
}
