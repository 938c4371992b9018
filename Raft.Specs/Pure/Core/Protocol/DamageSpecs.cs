using System.Buffers.Binary;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>Damaged bytes are detected.</summary>
public class DamageSpecs
{
    private static readonly Type[] Records = [.. RandomValues.Types.Where(RandomValues.IsRecord)];

    public static TheoryData<string> RecordTypes => [.. Records.Select(t => t.FullName!)];

    [Theory]
    [MemberData(nameof(RecordTypes))]
    public void A_record_with_any_one_byte_changed_is_reported_with_its_manifest(string type)
    {
        var record = new RandomValues(11).Draw(RoundTripSpecs.TypeOf(type));
        var manifest = RaftCodec.ManifestOf(record);
        var written = RaftCodec.Encode(record);
        var random = new Random(11);
        for (var i = 0; i < written.Length; i++)
        {
            var damaged = (byte[])written.Clone();
            damaged[i] ^= (byte)random.Next(1, 256);
            var thrown = Assert.Throws<CorruptRecordException>(() => RaftCodec.Decode(manifest, damaged));
            Assert.Equal(manifest, thrown.Manifest);
        }
    }

    [Theory]
    [MemberData(nameof(RecordTypes))]
    public void A_record_that_ends_too_early_at_any_byte_is_reported(string type)
    {
        var record = new RandomValues(12).Draw(RoundTripSpecs.TypeOf(type));
        var written = RaftCodec.Encode(record);
        for (var length = 0; length < written.Length; length++)
        {
            Assert.Throws<CorruptRecordException>(
                () => RaftCodec.Decode(RaftCodec.ManifestOf(record), written[..length]));
        }
    }

    [Fact]
    public void A_record_with_the_manifest_of_another_type_is_reported()
    {
        foreach (var written in Records.Select(type => new RandomValues(13).Draw(type)))
        {
            var bytes = RaftCodec.Encode(written);
            foreach (var other in RaftCodec.Types.Where(t => Records.Contains(t.Type) && t.Type != written.GetType()))
                Assert.Throws<CorruptRecordException>(() => RaftCodec.Decode(other.Manifest, bytes));
        }
    }

    [Fact]
    public void The_report_has_the_manifest_and_later_the_position()
    {
        var report = new CorruptRecordException("EA", "the checksum does not fit").At("sequence number 42");

        Assert.Equal(
            "damaged record with manifest 'EA' at sequence number 42: the checksum does not fit", report.Message);
        Assert.Equal(("EA", "sequence number 42"), (report.Manifest, report.Position));
    }

    [Fact]
    public void A_record_of_a_newer_format_is_refused_as_newer_and_not_as_damaged()
    {
        var newer = Seal("TS", 2, [0x08, 0x05]);

        var thrown = Assert.Throws<UnreadableMessageException>(() => RaftCodec.Decode("TS", newer));

        Assert.Contains("format version 2", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_field_is_ignored()
    {
        // Field 100 in each of the four wire types, before and after the term.
        byte[] unknown = [0xA0, 6, 9, 0xA1, 6, 1, 2, 3, 4, 5, 6, 7, 8, 0xA2, 6, 2, 1, 2, 0xA5, 6, 1, 2, 3, 4];

        var read = RaftCodec.Decode("TN", [.. unknown, 0x08, 0x07, .. unknown]);

        Assert.Equal(new TimeoutNow(7), read);
    }

    [Fact]
    public void An_unknown_manifest_is_reported_by_name()
    {
        var thrown = Assert.Throws<UnreadableMessageException>(() => RaftCodec.Decode("ZZ", [1, 2, 3]));

        Assert.Contains("'ZZ'", thrown.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CR", new byte[] { 0x08, 0x07 }, "this version does not know the read consistency 7")]
    [InlineData("NS", new byte[] { 0x10, 0x03 }, "this version does not know the role 3")]
    [InlineData("AE", new byte[] { 0x3A, 0x04, 0x08, 0x01, 0x18, 0x09 }, "this version does not know the entry kind 9")]
    [InlineData("AE", new byte[] { 0x3A, 0x00 }, "an entry has the index 0")]
    [InlineData("AE", new byte[] { 0x3A, 0xFF, 0xFF, 0xFF, 0xFF, 0x0F }, "length 4294967295, but only 0 bytes follow")]
    [InlineData("AE", new byte[] { 58, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1 }, "length 18446744073709551615")]
    [InlineData("AE", new byte[] { 0x3A, 0x02, 0x3A, 0x02, 1, 2 }, "field 7 has the length 2, but only 0 bytes follow")]
    [InlineData("CX", new byte[] { 0x0A, 0x01, 0xFF }, "Refused")]
    [InlineData("PE", new byte[] { 0x12, 0x01, 0x2F }, "field 2 is not the name of a node")]
    [InlineData("CL", new byte[] { 0x22, 0x02, 67, 76 }, "manifest 'CL', which is not allowed there")]
    [InlineData("CT", new byte[] { 0x12, 0x02, 67, 84 }, "manifest 'CT', which is not allowed there")]
    [InlineData("CT", new byte[] { 0x12, 0x02, 69, 65 }, "manifest 'EA', which is not allowed there")]
    [InlineData("TN", new byte[] { 0x0A, 0x00 }, "field 1 has the wire type Delimited and not Varint")]
    [InlineData("TN", new byte[] { 0x0B }, "field 1 has the wire type 3 and not Varint")]
    [InlineData("TN", new byte[] { 0x00 }, "0 is not a field number")]
    [InlineData("TN", new byte[] { 0x08, 0x80 }, "the end of a number is missing")]
    [InlineData("TN", new byte[] { 8, 128, 128, 128, 128, 128, 128, 128, 128, 128, 2 }, "more than 64 bits")]
    public void An_unreadable_message_is_reported_with_its_fault(string manifest, byte[] bytes, string why)
    {
        var thrown = Assert.Throws<UnreadableMessageException>(() => RaftCodec.Decode(manifest, bytes));

        Assert.Contains(why, thrown.Message, StringComparison.Ordinal);
        Assert.Equal(manifest, thrown.Manifest);
    }

    [Fact]
    public void An_impossible_length_is_refused_before_memory_is_allocated()
    {
        byte[] claims2Gb = [0x1A, 0xF0, 0xFF, 0xFF, 0xFF, 0x07, 1, 2, 3];
        Assert.Throws<UnreadableMessageException>(() => RaftCodec.Decode("CC", claims2Gb));
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<UnreadableMessageException>(() => RaftCodec.Decode("CC", claims2Gb));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void Random_bytes_with_any_manifest_give_a_message_or_a_typed_error()
    {
        var random = new Random(5);
        var tries = SpecRun.Size(quick: 200, all: 1_000);
        foreach (var (type, manifest) in RaftCodec.Types)
        {
            for (var seed = 0; seed < tries; seed++)
            {
                ReadOrRefuse(manifest, Noise(random));
                ReadOrRefuse(manifest, Mutation(random, RaftCodec.Encode(new RandomValues(seed).Draw(type)), manifest));
            }
        }
    }

    private static void ReadOrRefuse(string manifest, byte[] bytes)
    {
        try
        {
            RaftCodec.Decode(manifest, bytes);
        }
        catch (Exception thrown) when (thrown is UnreadableMessageException or CorruptRecordException)
        {
            // this is the correct answer
        }
    }

    private static byte[] Noise(Random random)
    {
        var bytes = new byte[random.Next(40)];
        random.NextBytes(bytes);
        return bytes;
    }

    // A damaged record gets a new checksum, so that the reader gets it and not the check of the checksum.
    private static byte[] Mutation(Random random, byte[] written, string manifest)
    {
        for (var changes = random.Next(1, 4); changes > 0 && written.Length > 0; changes--)
            written[random.Next(written.Length)] = (byte)random.Next(256);
        var isRecord = Records.Any(type => RaftCodec.Types.Contains((type, manifest)));
        return isRecord ? Seal(manifest, RaftCodec.RecordVersion, written.AsSpan(5)) : written;
    }

    private static byte[] Seal(string manifest, byte version, ReadOnlySpan<byte> body)
    {
        byte[] covered = [version, .. Encoding.ASCII.GetBytes(manifest), .. body];
        byte[] sealedRecord = [version, 0, 0, 0, 0, .. body];
        BinaryPrimitives.WriteUInt32LittleEndian(sealedRecord.AsSpan(1), Crc32C.Of(covered));
        return sealedRecord;
    }
}
