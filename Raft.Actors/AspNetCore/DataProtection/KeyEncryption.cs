using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.Options;
using Raft.Actors.Hosting;

namespace Raft.AspNetCore;

/// <summary>
/// Replaces each key that was stored in plain text by its encrypted form, so that later backups cannot forge a login.
/// The group refuses that until all members are upgraded, so this keeps trying.
/// </summary>
internal sealed class KeyEncryption(
    KeyRepository keys, IOptions<KeyManagementOptions> options, IServiceProvider services) : IInternalLeaderService
{
    private static readonly XNamespace Names = "http://schemas.asp.net/2015/03/dataProtection";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public async Task Run(RaftLeaderContext leader, CancellationToken cancel)
    {
        while (true)
        {
            foreach (var (place, text) in keys.Seen.Index())
            {
                if (Encrypted(XElement.Parse(text)) is { } key)
                    await leader.Group.Client.Execute(
                        KeysMachine.Replace(place, key), leader.Group.Settings.AskTimeout, cancel);
            }

            await Task.Delay(Interval, leader.Group.Time, cancel);
        }
    }

    /// <summary>The key as ASP.NET Core would have stored it with the encryptor, or null if it is so.</summary>
    private string? Encrypted(XElement key)
    {
        if (key.Descendants(Names + "encryptedSecret").Any() || key.Descendants()
            .FirstOrDefault(one => (bool?)one.Attribute(Names + "requiresEncryption") == true) is not { } secret)
            return null;
        var encrypted = options.Value.XmlEncryptor!.Encrypt(new XElement(secret));
        // The plain key is the only one, so a certificate that cannot decrypt it must fail here.
        var type = encrypted.DecryptorType;
        var decryptor = type.GetConstructor([typeof(IServiceProvider)])?.Invoke([services])
            ?? Activator.CreateInstance(type);
        ((IXmlDecryptor)decryptor!).Decrypt(new XElement(encrypted.EncryptedElement));
        secret.ReplaceWith(new XElement(
            Names + "encryptedSecret", new XAttribute("decryptorType", type.AssemblyQualifiedName!),
            encrypted.EncryptedElement));
        return key.ToString(SaveOptions.DisableFormatting);
    }
}
