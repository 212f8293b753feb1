/** Validates a chain with revocation checks. Arguments: PEM files of roots, chain and lists. Without lists, Java fetches them. */
import java.io.FileInputStream;
import java.security.cert.*;
import java.util.*;

public class CheckRevocation {
    public static void main(String[] files) throws Exception {
        System.setProperty("com.sun.security.enableCRLDP", String.valueOf(files.length == 2));
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        Set<TrustAnchor> roots = new HashSet<>();
        for (Certificate root : factory.generateCertificates(new FileInputStream(files[0])))
            roots.add(new TrustAnchor((X509Certificate) root, null));
        PKIXParameters parameters = new PKIXParameters(roots);
        if (files.length > 2) {
            var lists = new CollectionCertStoreParameters(factory.generateCRLs(new FileInputStream(files[2])));
            parameters.addCertStore(CertStore.getInstance("Collection", lists));
        }
        List<Certificate> chain = new ArrayList<>(factory.generateCertificates(new FileInputStream(files[1])));
        try {
            CertPathValidator.getInstance("PKIX").validate(factory.generateCertPath(chain), parameters);
            System.out.println("valid");
        } catch (CertPathValidatorException refusal) {
            boolean isRevoked = refusal.getReason() == CertPathValidatorException.BasicReason.REVOKED;
            System.out.println(isRevoked ? "revoked" : refusal.getMessage());
        }
    }
}
