using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>Machines store the library's own records too, so what those gain must not change their JSON.</summary>
public sealed class LibraryRecordSpecs
{
    private static readonly CommandContext Context = new(7, 2, 30) { Level = 3 };

    public static TheoryData<object, string> OfVersion3 => new()
    {
        { Context, """{"Index":7,"Term":2,"ClockMs":30,"Level":3}""" },
        {
            new Member(new("a"), "a:1") { LibraryLevel = 2 },
            """{"Node":{"Value":"a"},"Address":"a:1","Priority":1,"Incarnation":0,"Level":0}"""
        },
        { new CommandAnswer.Refused("no") { Code = RefusalCode.TooLarge }, """{"Reason":"no"}""" },
    };

    [Theory]
    [MemberData(nameof(OfVersion3), DisableDiscoveryEnumeration = true)]
    public void Both_kinds_of_machine_write_and_read_it_as_version_0_3_0_does(object value, string json)
    {
        foreach (var format in (JsonFormat[])[JsonFormat.OfStorable(null), JsonFormat.Of(null)])
        {
            var written = new System.Buffers.ArrayBufferWriter<byte>();

            Assert.Equal(1, format.Check(value.GetType()));
            format.Write(value, value.GetType(), written);

            Assert.Equal(json, Encoding.UTF8.GetString(written.WrittenSpan));
            Assert.NotNull(format.Read("", written.WrittenMemory, value.GetType()).Value);
        }
    }

    [Fact]
    public void A_context_from_after_a_restore_keeps_its_epoch() =>
        Assert.Equal(4, Keeper.RoundTrip<RaftList<CommandContext>>([Context with { ClockedEpoch = 4 }])[0].Epoch);
}
